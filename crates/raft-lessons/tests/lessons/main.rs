//! Tests of the lessons and the challenges. They form one program, because linking a program for each
//! file would take longer than most of the tests.

mod challenges;
mod chapters;
mod damage;
mod faq;
mod faults;
mod figure_2;
mod logs;
mod minimum_moves;
mod navigation;
mod sentences;
mod traffic;
