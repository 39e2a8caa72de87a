//! The inspector's panel for a message: its content, its causes, and a preview of its effects.

use crate::features::inspector::content::MessageCard;
use crate::features::inspector::texts;
use crate::features::inspector::view::{InspectorProps, rows};
use raft_narration::format::seconds;
use raft_narration::story::texts::cited_reason;
use raft_sim::story::Description;
use yew::prelude::*;

fn description_view(description: &Description) -> Html {
    html! {
        <>
            <span class="told">{ description.title() }</span>
            <span class="told-why">{ cited_reason(description.why.as_deref(), description.section) }</span>
        </>
    }
}

/// Shows the preview only while the message is in flight.
pub(crate) fn message(card: &MessageCard, props: &InspectorProps) -> Html {
    html! {
        <div data-card="message" data-travels={if card.travels { "true" } else { "false" }}>
            <p class="standing">{ &card.title }</p>
            <div class="variables" data-says="">
                { rows(&card.says, &props.onask) }
                if !card.entries.is_empty() {
                    <h3 class="part">{ texts::ENTRIES_TITLE.now() }</h3>
                    <ol class="carried">
                        { for card.entries.iter().map(|(id, text)| html! { <li><span>{ id }</span><code>{ text }</code></li> }) }
                        if card.more > 0 { <li>{ texts::more_entries(card.more) }</li> }
                    </ol>
                }
            </div>
            if card.preview.is_some() {
                <h3 class="part">{ texts::IF_ARRIVED_NOW.now() }</h3>
                { props.preview.clone() }
            }
            if let Some(rpc) = &card.rpc { <p class="quiet" data-rpc="">{ rpc }</p> }
            if !card.causes.is_empty() {
                <section data-causes="">
                    <h3 class="part">{ texts::WHY_SENT.now() }</h3>
                    <ol class="chain">
                        { for card.causes.iter().map(|cause| {
                            let event = cause.event;
                            let onclick = props.onseek.reform(move |_: MouseEvent| event);
                            html! {
                                <li>
                                    <button type="button" class="feed-time" data-event={event.0.to_string()}
                                            title={texts::GO_TO_CAUSE.now()} {onclick}>{ seconds(cause.at) }</button>
                                    <span>{ description_view(&cause.description) }</span>
                                </li>
                            }
                        }) }
                    </ol>
                </section>
            }
            { rows(&card.rows, &props.onask) }
        </div>
    }
}
