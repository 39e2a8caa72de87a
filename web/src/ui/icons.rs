//! Icons for buttons, drawn as small SVG pictures.

use yew::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Icon {
    Play,
    Pause,
    Step,
    StepBack,
    Close,
    Minus,
    Plus,
    /// A wall that splits the network.
    Wall,
    /// Check mark for an invariant that holds, or for a solved challenge.
    Tick,
    /// Cross for a violated invariant.
    Cross,
    Share,
    /// Magnifying glass for the search.
    Search,
    /// Opens the menu.
    More,
    /// Opens an embedded run on its own page.
    OpenExternal,
    /// Restarts a lost challenge.
    Retry,
    /// Opens the legend.
    Legend,
}

impl Icon {
    const fn path(self) -> &'static str {
        match self {
            Self::Play => "M5 2.5v11l9 -5.5z",
            Self::Pause => "M4 2.5h3v11h-3zM9 2.5h3v11h-3z",
            Self::Step => "M3.5 2.5v11l6.5 -5.5zM11 2.5h2v11h-2z",
            Self::StepBack => "M12.5 2.5v11l-6.5 -5.5zM3 2.5h2v11h-2z",
            Self::Close => "M3.5 3.5l9 9M12.5 3.5l-9 9",
            Self::Minus => "M3.5 8h9",
            Self::Plus => "M3.5 8h9M8 3.5v9",
            Self::Wall => {
                "M8 1.5v13M1.5 5.5a2 2 0 1 0 4 0a2 2 0 1 0 -4 0M10.5 10.5a2 2 0 1 0 4 0a2 2 0 1 0 -4 0"
            }
            Self::Tick => "M3 8.5l3.5 3.5L13 4.5",
            Self::Cross => "M4.5 4.5l7 7M11.5 4.5l-7 7M8 1.5a6.5 6.5 0 1 0 .01 0",
            Self::Share => "M8 10V1.8M4.8 5L8 1.8L11.2 5M4.5 7.5h-1.5v6.5h10v-6.5h-1.5",
            Self::More => "M2 4h12M2 8h12M2 12h12",
            Self::OpenExternal => "M6.5 3.5h-4v10h10v-4M9 2.5h4.5V7M13.5 2.5l-6.5 6.5",
            Self::Retry => "M13.2 8a5.2 5.2 0 1 1 -1.6 -3.7M12.4 1.2v3.6h-3.6",
            Self::Legend => "M1.5 5a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0 -7 0M11 7l3.5 3.5L11 14L7.5 10.5z",
            Self::Search => "M2.5 7a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0 -9 0M10.3 10.3l4 4",
        }
    }

    /// Returns `true` if the icon consists of lines instead of filled shapes.
    const fn is_stroked(self) -> bool {
        !matches!(self, Self::Play | Self::Pause | Self::Step | Self::StepBack)
    }

    /// Renders the icon as SVG. Screen readers skip it, because its button has a label.
    pub fn html(self) -> Html {
        html! {
            <svg class={classes!("icon", self.is_stroked().then_some("lined"))} width="16" height="16"
                 viewBox="0 0 16 16" aria-hidden="true">
                <path d={self.path()} />
            </svg>
        }
    }
}

/// Renders the logo: three nodes on a ring, one of which is the leader.
pub fn mark() -> Html {
    html! {
        <svg class="mark" width="24" height="24" viewBox="0 0 22 22" aria-hidden="true">
            <circle class="mark-ring" cx="11" cy="11" r="9.5" />
            <circle class="mark-leader" cx="11" cy="4.4" r="2.9" />
            <circle class="mark-node" cx="5.2" cy="14.6" r="2.9" />
            <circle class="mark-node" cx="16.8" cy="14.6" r="2.9" />
        </svg>
    }
}
