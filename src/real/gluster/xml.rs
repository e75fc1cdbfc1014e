//! Parses the output of `gluster --xml`.

use quick_xml::escape::unescape;
use quick_xml::events::Event;

use crate::volume::definition::{Brick, Status, Volume};
use crate::world::Name;

/// An XML element. Attributes are ignored.
#[derive(Default)]
struct Element {
    name: String,
    text: String,
    children: Vec<Element>,
}

impl Element {
    /// Returns the elements at the end of `path`, such as `bricks/brick`.
    fn all(&self, path: &str) -> Vec<&Self> {
        path.split('/').fold(vec![self], |parents, name| {
            let children = parents.into_iter().flat_map(|parent| &parent.children);
            children.filter(|child| child.name == name).collect()
        })
    }

    fn text(&self, path: &str) -> &str {
        self.all(path).first().map_or("", |element| &element.text)
    }
}

/// Returns the root element of a reply, or `None` if the reply is incomplete or reports a failure.
fn reply(xml: &str) -> Option<Element> {
    let (mut reader, mut open) = (quick_xml::Reader::from_str(xml), Vec::<Element>::new());
    loop {
        let text = match reader.read_event().ok()? {
            // The limit keeps the recursive drop of the tree shallow.
            Event::Start(_) if open.len() > 16 => return None,
            Event::Start(tag) => {
                let name = AsRef::<str>::as_ref(&tag.name()).to_owned();
                open.push(Element { name, ..Element::default() });
                continue;
            }
            Event::End(_) => {
                let closed = open.pop()?;
                let Some(parent) = open.last_mut() else {
                    return (closed.text("opRet") == "0").then_some(closed);
                };
                parent.children.push(closed);
                continue;
            }
            Event::Text(text) => text.into_inner().into_owned(),
            Event::GeneralRef(name) => unescape(&format!("&{};", name.into_inner())).ok()?.into(),
            Event::Eof => return None,
            _ => continue,
        };
        open.last_mut().into_iter().for_each(|element| element.text += &text);
    }
}

/// Parses `volume info`.
pub fn volumes(xml: &str) -> Option<Vec<Volume>> {
    reply(xml)?.all("volInfo/volumes/volume").into_iter().map(volume).collect()
}

fn volume(element: &Element) -> Option<Volume> {
    let brick = |brick: &Element| {
        let (host, path) = brick.text("name").split_once(':')?;
        let peer = brick.text("hostUuid").parse().ok()?;
        Some(Brick { host: host.into(), path: path.into(), peer, ..Brick::default() })
    };
    let option = |option: &Element| (option.text("name").into(), option.text("value").into());
    Some(Volume {
        name: element.text("name").into(),
        id: element.text("id").parse().ok()?,
        status: match element.text("status") {
            "1" => Status::Started,
            "2" => Status::Stopped,
            _ => Status::Created,
        },
        replica: element.text("replicaCount").parse().ok()?,
        arbiter: element.text("arbiterCount").parse().unwrap_or(0),
        bricks: element.all("bricks/brick").into_iter().map(brick).collect::<Option<_>>()?,
        options: element.all("options/option").into_iter().map(option).collect(),
        ..Volume::default()
    })
}

/// Parses `peer status`. A peer counts as connected once it has also completed its handshake.
pub fn peers(xml: &str) -> Option<Vec<(Name, bool)>> {
    const IN_CLUSTER: &str = "3";
    let peer = |peer: &Element| {
        let is_up = peer.text("connected") == "1" && peer.text("state") == IN_CLUSTER;
        (peer.text("hostname").to_owned(), is_up)
    };
    let mut peers: Vec<_> = reply(xml)?.all("peerStatus/peer").into_iter().map(peer).collect();
    peers.sort();
    Some(peers)
}
