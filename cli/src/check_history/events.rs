//! Reads the client events of a history in either of Jepsen's formats.

use super::edn::{Form, Kind, Reader};
use super::source::InputError;

const EVENT_SHAPE: &str = "an event looks like {:process 0, :type :invoke, :f :write, :value 1}";

/// The process that injects faults. Its events do not affect linearizability.
const NEMESIS: &str = ":nemesis";

/// A file format.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Format {
    Edn,
    Text,
}

impl Format {
    pub(super) fn name(self) -> &'static str {
        match self {
            Format::Edn => "jepsen-edn",
            Format::Text => "jepsen-text",
        }
    }
}

/// The `:type` of an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum EventType {
    Invoke,
    Ok,
    Fail,
    Info,
}

impl EventType {
    fn parse(keyword: &str) -> Option<EventType> {
        match keyword {
            ":invoke" => Some(EventType::Invoke),
            ":ok" => Some(EventType::Ok),
            ":fail" => Some(EventType::Fail),
            ":info" => Some(EventType::Info),
            _ => None,
        }
    }
}

/// The invocation or completion of an operation.
#[derive(Debug)]
pub(super) struct Event<'a> {
    /// Byte offset in the file, which also orders the events in time.
    pub(super) offset: usize,
    pub(super) process: String,
    pub(super) kind: EventType,
    pub(super) function: Form<'a>,
    pub(super) key: Option<Form<'a>>,
    pub(super) value: Form<'a>,
    pub(super) has_error: bool,
}

/// Returns the format and the client events of a history, or `None` if the format is unknown.
pub(super) fn read(text: &str) -> Result<Option<(Format, Vec<Event<'_>>)>, InputError> {
    if is_edn(text) {
        return Ok(Some((Format::Edn, read_edn(text)?)));
    }
    let mut events = Vec::new();
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        events.extend(text_event(&text[..start + line.trim_end().len()], start)?);
        start += line.len();
    }
    Ok((!events.is_empty()).then_some((Format::Text, events)))
}

/// Returns whether the text starts like a map with keywords, or like a sequence of such maps.
fn is_edn(text: &str) -> bool {
    let lines = text.lines().filter(|line| !line.trim().starts_with(';'));
    let visible = lines.flat_map(str::chars).filter(|c| !c.is_whitespace());
    let start: String = visible.take(100).collect();
    let first = start.strip_prefix(['[', '(']).unwrap_or(&start);
    let is_tag = |tag: &str| tag.is_empty() || tag.starts_with('#');
    ["[]", "()"].contains(&start.as_str())
        || first.starts_with(';')
        || first.split_once("{:").is_some_and(|(tag, _)| is_tag(tag))
}

fn read_edn(text: &str) -> Result<Vec<Event<'_>>, InputError> {
    let mut events = Vec::new();
    let mut reader = Reader::new(text, 0);
    while let Some(next) = reader.peek()? {
        let mut add = |form| edn_event(form).map(|event| events.extend(event));
        if matches!(next, '[' | '(') {
            reader.elements(add)?;
        } else {
            add(reader.form()?)?;
        }
    }
    Ok(events)
}

fn edn_event(form: Form<'_>) -> Result<Option<Event<'_>>, InputError> {
    let offset = form.offset;
    let Kind::Map(items) = form.kind else {
        return Err(InputError::new(offset, "expected a map").help(EVENT_SHAPE));
    };
    let field = |name: &str| {
        let entry = items.chunks(2).find(|entry| entry[0].atom() == Some(name));
        entry.map(|entry| &entry[1])
    };
    let required = |name: &str| {
        let missing = || InputError::new(offset, format!("this event has no {name}"));
        field(name).ok_or_else(|| missing().help(EVENT_SHAPE))
    };
    let process = required(":process")?.to_string();
    if process == NEMESIS {
        return Ok(None);
    }
    let keyword = required(":type")?;
    let kind = keyword.atom().and_then(EventType::parse).ok_or_else(|| {
        InputError::new(keyword.offset, format!("unknown event type {keyword}"))
            .help("expected :invoke, :ok, :fail or :info")
    })?;
    let present = |name: &str| field(name).filter(|form| form.atom() != Some("nil"));
    Ok(Some(Event {
        offset,
        process,
        kind,
        function: required(":f")?.clone(),
        key: present(":key").cloned(),
        value: field(":value").cloned().unwrap_or(Form::nil(offset)),
        has_error: present(":error").or(present(":exception")).is_some(),
    }))
}

/// Parses the line `text[start..]`, if it has the form `[PREFIX] PROCESS TYPE FUNCTION VALUE
/// [ERROR]`. The prefix depends on the logger.
fn text_event(text: &str, start: usize) -> Result<Option<Event<'_>>, InputError> {
    let words: Vec<&str> = text[start..].split_whitespace().collect();
    let found = words.windows(2).find_map(|pair| {
        let kind = EventType::parse(pair[1])?;
        Some((pair[0], pair[1], kind))
    });
    let is_client = |process: &str| process.bytes().all(|byte| byte.is_ascii_digit());
    let Some((process, keyword, kind)) = found.filter(|found| is_client(found.0)) else {
        return Ok(None);
    };
    let offset_of = |word: &str| word.as_ptr().addr() - text.as_ptr().addr();
    let mut reader = Reader::new(text, offset_of(keyword) + keyword.len());
    let function = reader.form()?;
    let (value, has_error) = match reader.form() {
        Ok(value) => (value, !reader.rest().is_empty()),
        // An unsuccessful operation may have a message in place of its value.
        Err(_) if matches!(kind, EventType::Fail | EventType::Info) => (Form::nil(start), true),
        Err(error) => return Err(error),
    };
    Ok(Some(Event {
        offset: offset_of(process),
        process: process.to_owned(),
        kind,
        function,
        key: None,
        value,
        has_error,
    }))
}
