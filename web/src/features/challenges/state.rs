//! Creates the challenge page, with the user's results from the browser's storage.

use crate::browser::storage;
use crate::features::challenges::view::Challenges;
use crate::features::page::Page;
use crate::features::tour::view::Press;
use yew::prelude::*;

pub fn dialog(page: &Page, onpress: &Callback<Press>) -> Html {
    let solved = Callback::from(|name: String| storage::solved(&name));
    html! { <Challenges {solved} onstart={onpress.reform(Press::Challenge)} onclose={page.onclose()} /> }
}
