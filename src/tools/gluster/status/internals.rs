//! The forms of `volume status` that show a brick process's internals: its clients, open files,
//! memory, inodes and pending calls.

use std::collections::BTreeMap;
use std::fmt::{Display, Write as _};

use crate::tools::gluster::xml::{Node, leaf, node};
use crate::volume::rpc::admin::{ClientStatus, Status};

const LINE: &str = "----------------------------------------------";
/// The fields of mallinfo(3), in the order in which a brick reports them.
const MALLINFO: [&str; 10] = [
    "Arena", "Ordblks", "Smblks", "Hblks", "Hblkhd", "Usmblks", "Fsmblks", "Uordblks", "Fordblks",
    "Keepcost",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Topic {
    Clients,
    /// The number of clients of each type.
    ClientList,
    Fds,
    Memory,
    Inodes,
    Calls,
}

impl Topic {
    pub fn parse(word: &str) -> Option<Self> {
        Some(match word {
            "clients" => Self::Clients,
            "client-list" => Self::ClientList,
            "fd" => Self::Fds,
            "mem" => Self::Memory,
            "inode" => Self::Inodes,
            "callpool" => Self::Calls,
            _ => return None,
        })
    }

    /// Formats the status of the named bricks. `None` means that a brick is offline.
    pub fn text(self, volume: &str, bricks: &[(String, Option<&Status>)]) -> String {
        let title = match self {
            Self::Clients | Self::ClientList => "Client connections for volume",
            Self::Fds => "FD tables for volume",
            Self::Memory => "Memory status for volume :",
            Self::Inodes => "Inode tables for volume",
            Self::Calls => "Pending calls for volume",
        };
        let mut out = format!("{title} {volume}\n");
        if self == Self::ClientList {
            return out + &client_list(volume, bricks);
        }
        let _ = writeln!(out, "{LINE}");
        for (brick, status) in bricks {
            let body = status.map_or("Brick is not connected\n".into(), |status| self.body(status));
            let _ = writeln!(out, "Brick : {brick}\n{body}{LINE}");
        }
        if matches!(self, Self::Clients | Self::Memory) { out + "\n" } else { out }
    }

    fn body(self, status: &Status) -> String {
        match self {
            Self::Clients | Self::ClientList => clients(&status.clients),
            Self::Fds => {
                status.open_files.iter().map(|(path, fds)| format!("{fds:>6} {path}\n")).collect()
            }
            Self::Memory => {
                let fields = MALLINFO.iter().zip(status.mallinfo);
                let lines: String = fields.map(|(name, n)| format!("{name:<8} : {n}\n")).collect();
                format!("Mallinfo\n--------\n{lines} \n")
            }
            Self::Inodes => format!(
                "Connection 1:\nActive Inodes : {}\nLRU Inodes    : {}\nPurge Inodes  : 0\n \n",
                status.open_files.len(),
                status.inodes.saturating_sub(status.open_files.len())
            ),
            Self::Calls => {
                let stack = |(n, fop): (usize, &String)| {
                    format!("Call Stack{n}\n Frames : 1\n Frame 1\n  Operation : {fop}\n")
                };
                let stacks: String = (1..).zip(&status.waiting).map(stack).collect();
                format!("Pending calls: {}\n{stacks} \n", status.waiting.len())
            }
        }
    }

    pub fn element(self, status: &Status) -> Node {
        match self {
            Self::Clients | Self::ClientList => {
                let client = |client: &ClientStatus| {
                    let fields = vec![
                        leaf("hostname", &client.address),
                        leaf("bytesRead", client.bytes_read),
                        leaf("bytesWrite", client.bytes_written),
                        leaf("opVersion", 100_000),
                    ];
                    node("client", fields)
                };
                node("clientsStatus", vec![leaf("clientCount", status.clients.len())])
                    .and(status.clients.iter().map(client).collect())
            }
            Self::Fds => node("fdStatus", vec![leaf("connections", status.open_files.len())]),
            Self::Memory => {
                let fields = MALLINFO.iter().zip(status.mallinfo);
                let fields = fields.map(|(name, n)| leaf(&name.to_lowercase(), n));
                node("memStatus", vec![node("mallinfo", fields.collect())])
            }
            Self::Inodes => {
                let active = vec![leaf("activeSize", status.open_files.len())];
                node("inodeStatus", vec![leaf("connections", 1), node("connection", active)])
            }
            Self::Calls => node("callpoolStatus", vec![leaf("count", status.waiting.len())]),
        }
    }
}

fn clients(clients: &[ClientStatus]) -> String {
    let line = |host: &str, read: &dyn Display, written: &dyn Display, version: &str| {
        format!("{host:<48} {read:>15} {written:>15} {version:>15}\n")
    };
    let mut out = format!("Clients connected : {}\n", clients.len());
    out += &line("Hostname", &"BytesRead", &"BytesWritten", "OpVersion");
    out += &line("--------", &"---------", &"------------", "---------");
    for client in clients {
        out += &line(&client.address, &client.bytes_read, &client.bytes_written, "100000");
    }
    out
}

/// Counts the clients by type. Each client connects to every brick, so only the brick with the
/// most clients is counted.
fn client_list(volume: &str, bricks: &[(String, Option<&Status>)]) -> String {
    let lists = bricks.iter().filter_map(|(_, status)| status.map(|status| &status.clients[..]));
    let clients = lists.max_by_key(|clients| clients.len()).unwrap_or_default();
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for client in clients {
        *counts.entry(&client.process).or_default() += 1;
    }
    let mut out = format!("{:<48} {:>15}\n{:<48} {:>15}\n", "Name", "count", "-----", "------");
    for (process, count) in counts {
        let _ = writeln!(out, "{process:<48} {count:>15}");
    }
    let (total, line) = (clients.len(), "-".repeat(65));
    out + &format!("\ntotal clients for volume {volume} : {total} \n{line}\n\n")
}
