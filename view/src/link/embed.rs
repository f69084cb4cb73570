//! What the address of an embed asks for: `?scenario=clean-election&seed=3&start=1.2s`.

use raftworks_sim::Time;
use raftworks_sim::scenario::parse_time;

use super::{
    Link, LinkError, Pairs, Source, Wanted, decode, number, pairs, shorten, source, value,
};
use crate::embedding::{CONTROLS, Controls, Embedding, VIEWS, View, find};
use crate::{pace, words, worlds};

/// What the address of an embed asks for.
#[derive(Clone, PartialEq, Debug)]
pub struct Embed {
    /// The scenario.
    pub source: Source,
    /// The moment of a share link, with what was done before it.
    pub link: Option<Link>,
    /// Another seed than the scenario's.
    pub seed: Option<u64>,
    /// Where it begins.
    pub start: Time,
    /// How fast it plays.
    pub speed: f64,
    /// Whether it starts by itself when it comes into view.
    pub autoplay: bool,
    /// `light`, `dark`, or whatever the reader's system says.
    pub theme: Option<String>,
    /// What it shows, and what its reader may do.
    pub embedding: Embedding,
}

/// Reads the address of an embed. A text of one's own, or what a share link says, stands behind
/// the `#`, which no server sees.
pub fn decode_embed(query: &str, fragment: &str) -> Result<Embed, LinkError> {
    let mut pairs = pairs(query.trim_start_matches('?'))?;
    pairs.extend(super::pairs(fragment.trim_start_matches('#'))?);
    let link = match value(&pairs, "v") {
        Some(_) => Some(decode(fragment)?),
        None => None,
    };
    let (source, scenario) = source(&pairs)?;
    let has_worlds = scenario.cluster.application.is_some() && value(&pairs, "views").is_none();
    let start = match value(&pairs, "start") {
        None => Time(0),
        Some(text) => {
            let time = parse_time(text);
            time.ok_or_else(|| bad("start", text, Wanted::NumberLike("1.2s")))?
        }
    };
    let speed = match value(&pairs, "speed") {
        None if has_worlds => pace::clamp_speed(worlds::speed(&scenario)),
        None => pace::DEFAULT_SPEED,
        Some(text) => match thousandths(text) {
            Some(speed) if speed > 0 => pace::clamp_speed(f64::from(speed) / 1000.0),
            _ => return Err(bad("speed", text, Wanted::NumberLike("0.05"))),
        },
    };
    let is_theme = |found: &str| matches!(found, "light" | "dark" | "auto");
    if let Some(found) = value(&pairs, "theme").filter(|found| !is_theme(found)) {
        return Err(bad("theme", found, Wanted::OneOf("light, dark, auto")));
    }
    let is_unknown = |found: &&str| words::Language::of(found).is_none();
    if let Some(found) = value(&pairs, "lang").filter(is_unknown) {
        return Err(bad("lang", found, Wanted::OneOf("en, de")));
    }
    Ok(Embed {
        source,
        link,
        start,
        seed: number(&pairs, "seed", u64::MAX)?,
        speed,
        autoplay: !matches!(value(&pairs, "autoplay"), Some("0" | "false" | "no")),
        theme: value(&pairs, "theme")
            .filter(|theme| *theme != "auto")
            .map(str::to_owned),
        embedding: Embedding {
            views: if has_worlds {
                vec![View::Worlds]
            } else {
                views(&pairs)?
            },
            controls: controls(&pairs)?,
        },
    })
}

fn bad(name: &str, found: &str, expected: Wanted) -> LinkError {
    LinkError::BadPart {
        name: name.to_owned(),
        found: shorten(found),
        expected,
    }
}

/// Several, with a space between them.
fn views(pairs: &Pairs) -> Result<Vec<View>, LinkError> {
    let Some(text) = value(pairs, "views") else {
        return Ok(Embedding::default().views);
    };
    let known = Wanted::OneOf("picture, logs, sequence, requests");
    let one = |name| find(&VIEWS, name).ok_or_else(|| bad("views", name, known));
    let mut views: Vec<View> = text.split_whitespace().map(one).collect::<Result<_, _>>()?;
    views.dedup();
    if views.is_empty() {
        return Err(bad("views", text, known));
    }
    Ok(views)
}

fn controls(pairs: &Pairs) -> Result<Controls, LinkError> {
    let Some(name) = value(pairs, "controls") else {
        return Ok(Controls::default());
    };
    let found = find(&CONTROLS, name);
    found.ok_or_else(|| bad("controls", name, Wanted::OneOf("full, basic, none")))
}

/// A decimal number with at most three digits after the point.
fn thousandths(text: &str) -> Option<u32> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let whole: u32 = whole.parse().ok()?;
    let digits = fraction.chars().all(|c| c.is_ascii_digit());
    if fraction.len() > 3 || !digits {
        return None;
    }
    let fraction: u32 = format!("{fraction:0<3}").parse().ok()?;
    whole.checked_mul(1000)?.checked_add(fraction)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::page::Panel;

    #[test]
    fn embeds_take_few_words_and_refuse_the_rest() {
        let query = "?scenario=clean-election&seed=9&start=1.2s&autoplay=0&theme=dark";
        let embed = decode_embed(query, "").unwrap();
        let source = Source::Shipped("clean-election");
        assert_eq!((embed.source, embed.seed), (source, Some(9)));
        assert_eq!(embed.start, Time(1_200_000));
        assert!(!embed.autoplay && embed.theme.as_deref() == Some("dark"));
        assert!(decode_embed("", "").is_err());
        let error = decode_embed("?scenario=x", "").unwrap_err().to_string();
        assert!(error.contains("figure-7"), "{error}");
        for wrong in [
            "speed=fast",
            "start=soon",
            "theme=blue",
            "lang=fr",
            "views=log",
            "views=",
            "controls=all",
        ] {
            let query = format!("?scenario=welcome&{wrong}");
            assert!(decode_embed(&query, "").is_err(), "{wrong}");
        }
        let query = "?scenario=welcome&views=picture+logs&controls=none";
        let embedding = decode_embed(query, "").unwrap().embedding;
        assert_eq!(embedding.views, [View::Picture, View::Panel(Panel::Logs)]);
        assert_eq!(embedding.controls, Controls::None);
        // A text of the author's own is in the part that no server sees.
        let own = decode_embed("?theme=dark", "#text=servers+3%0A").unwrap();
        assert_eq!(own.source, Source::Text("servers 3\n".to_owned()));
        // What is shared can be shown there, too.
        let moment = "#v=2&scenario=leader-crash&seed=3&at=700&do=600+at+1s+crash+3";
        let link = decode_embed("?autoplay=0", moment).unwrap().link.unwrap();
        assert_eq!((link.seed, link.moment, link.actions.len()), (3, 700, 1));
        let error = decode_embed("", "#text=srvers+3").unwrap_err();
        assert!(error.to_string().contains("line 1, column 1"), "{error}");
    }
}
