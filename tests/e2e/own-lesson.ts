// A teacher's lesson with a question and two exercises, for the tests of frames and of the element.
import { deflateRawSync } from "node:zlib";

export const LESSON = `chapter: mine
title: Mine
summary: Mine.
nodes: 3

stop: asks
say: Three nodes <b>wait</b> for a [leader].
ask: Do all three become leader?
answer: Yes | two leaders
answer: No | one leader
wait: is elected
done: There is one leader.
speed: 1/2

stop: stops
say: A follower can fail.
call: other = follower
try: Stop a follower.
until: stops
show: stop other
hint: Click it.

stop: writes
say: Two nodes are enough.
try: Send a command.
until: client is answered
show: submit leader set x 5
speed: 1/2
`;

/** The part of a lesson's link after the `#`. */
export const linkTo = (lesson: string) => `lesson=${deflateRawSync(lesson).toString("base64url")}`;
