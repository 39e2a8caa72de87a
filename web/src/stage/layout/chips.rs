//! Finds room for the chips at the rims of the nodes.

use crate::stage::layout::{Layout, Position};
use crate::ui::geometry::{Point, Rect, Size};
use std::f64::consts::{FRAC_PI_4, TAU};

/// The number of directions that are tried around a node.
const DIRECTIONS: u8 = 24;
/// The width of a chip that has only the number of its term.
const TILE_WIDTH: f64 = 16.0;
const WORDS_RADIUS_MIN: f64 = 15.0;

impl Layout {
    /// Returns the chip of each node, and then a second one for each of `with_second`, which are indices from 0.
    /// A chip has this size if there is room for it, and is otherwise too narrow for words.
    pub fn chips(&self, size: Size, with_second: &[usize]) -> Vec<Rect> {
        // Beside small discs, chips with words would be the larger part of the picture.
        let with_words = Some(size).filter(|_| self.radius >= WORDS_RADIUS_MIN);
        let sizes = with_words
            .into_iter()
            .chain([Size::new(TILE_WIDTH, size.height.min(TILE_WIDTH))]);
        let mut taken = self.signs();
        let signs = taken.len();
        for node in (0..self.nodes.len()).chain(with_second.iter().copied()) {
            let Some(position) = self.nodes.get(node) else {
                continue;
            };
            let area = (self.island(node)).map_or(self.areas.network, |island| self.islands[island].bounds);
            let is_free = |chip: &Rect| {
                let mut others = self.nodes.iter().filter(|other| other.centre != position.centre);
                area.holds(*chip)
                    && !taken.iter().any(|other| other.overlaps(*chip))
                    && others.all(|other| chip.distance(other.centre) >= self.rim)
            };
            let chip = sizes
                .clone()
                .find_map(|size| self.around(position, node, size).find(is_free));
            taken.push(chip.unwrap_or_else(|| self.in_disc(position)));
        }
        taken.split_off(signs)
    }

    /// Returns what no chip may cover. Each node may get a crown.
    pub(super) fn signs(&self) -> Vec<Rect> {
        let of_nodes = self.nodes.iter().flat_map(|node| [node.label, self.crown(node)]);
        let clients = [self.client_body(), self.client.label]
            .into_iter()
            .chain(self.switch);
        let second = self.second_client.map(|second| second.body.and(second.label));
        let titles = self.islands.iter().map(|island| island.title);
        let all = of_nodes.chain(clients).chain(second).chain(titles);
        all.filter(|rect| rect.width() > 0.0 && rect.height() > 0.0)
            .collect()
    }

    /// Returns the places that touch a node's disc, beginning at its upper outer side, where there are no links.
    fn around(&self, position: &Position, node: usize, size: Size) -> impl Iterator<Item = Rect> {
        let bounds = (self.island(node)).map_or(self.areas.network, |island| self.islands[island].bounds);
        let outwards = if position.centre.x < bounds.centre().x - self.rim {
            -1.0
        } else {
            1.0
        };
        let at_origin = Rect::new(
            -size.width / 2.0,
            -size.height / 2.0,
            size.width / 2.0,
            size.height / 2.0,
        );
        let chip = at_origin.moved(position.centre);
        let radius = self.radius;
        (0..DIRECTIONS).filter_map(move |number| {
            let steps = f64::from(number.div_ceil(2)) * if number % 2 == 0 { 1.0 } else { -1.0 };
            let (sin, cos) = (FRAC_PI_4 + steps * TAU / f64::from(DIRECTIONS)).sin_cos();
            let moved = |pixels| {
                chip.moved(Point::new(
                    outwards * cos * f64::from(pixels),
                    -sin * f64::from(pixels),
                ))
            };
            (0..=u8::MAX)
                .map(moved)
                .find(|moved| moved.distance(chip.centre()) >= radius)
        })
    }

    /// The place of a ballot, which is always free.
    fn in_disc(&self, position: &Position) -> Rect {
        let offset = self.radius * 0.72;
        Rect::around(position.centre, self.radius * 0.3).moved(Point::new(offset, -offset))
    }
}
