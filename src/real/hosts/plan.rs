//! Checks the hosts without changing them, lists the changes that a lab needs, and asks the user.

use std::io::{self, BufRead, IsTerminal, Read, Write};
use std::net::Ipv4Addr;
use std::sync::Arc;

use super::file::Host;
use super::needs::GLUSTERD_PORT;
use super::remote::{DIRECTORY, MACHINE_SSH_PORT, Run, Target};
use super::ssh::Connections;
use super::{
    COMMAND_LIMIT, Engine, HostsError, HostsFile, Machines, Needs, PARTITION_LASTS, Place,
    in_parallel,
};
use crate::files::typed::identifier;
use crate::i18n::Message;

/// Hosts that have passed every check, and the changes that will be made on them.
pub(crate) struct Plan {
    file: HostsFile,
    needs: Needs,
    connections: Arc<Connections>,
    targets: Vec<Target>,
}

impl Plan {
    /// Checks the hosts that the lab needs. The error lists a problem of every unsuitable host.
    pub fn check(file: &HostsFile, needs: &Needs) -> Result<Self, HostsError> {
        let connections = Arc::new(Connections::new(file)?);
        let targets = inspect(&connections, file, needs)?;
        Ok(Self { file: file.clone(), needs: needs.clone(), connections, targets })
    }

    /// Returns the description of the changes, one message per paragraph.
    pub fn lines(&self) -> Vec<Message> {
        let mut lines = vec![Message::new("hosts-plan-heading")];
        lines.extend(self.targets.iter().map(|target| {
            let line = Message::new("hosts-plan-host").with("host", target.host.label());
            line.with("address", target.address)
        }));
        lines.push(
            Message::new("hosts-plan-machine")
                .with("directory", DIRECTORY)
                .with("port", MACHINE_SSH_PORT),
        );
        lines.extend(self.needs.engines.iter().map(|engine| match engine {
            Engine::Gluster => Message::new("hosts-plan-gluster"),
            Engine::Lxc => Message::new("hosts-plan-lxc"),
            Engine::Etcd => Message::new("hosts-plan-etcd"),
        }));
        for target in self.targets.iter().filter(|target| target.stops_glusterd) {
            lines.push(Message::new("hosts-plan-stop-glusterd").with("host", target.host.label()));
        }
        let minutes = PARTITION_LASTS.as_secs() / 60;
        lines.push(Message::new("hosts-plan-firewall").with("minutes", minutes));
        lines.push(Message::new("hosts-plan-end").with("path", self.file.path.display()));
        lines
    }

    /// Prints the plan to standard error and asks for permission, unless `yes` already gives it.
    pub fn confirm(&self, yes: bool) -> Result<(), HostsError> {
        let mut stderr = io::stderr();
        for line in self.lines() {
            writeln!(stderr, "{line}")?;
        }
        if yes {
            return Ok(());
        }
        write!(stderr, "{} ", Message::new("hosts-plan-question"))?;
        let mut answer = Vec::new();
        io::stdin().lock().take(1024).read_until(b'\n', &mut answer)?;
        if !io::stdin().is_terminal() {
            writeln!(stderr)?;
        }
        match &*identifier(&String::from_utf8_lossy(&answer)) {
            "y" | "yes" | "是" => Ok(()),
            _ => Err(HostsError::Declined),
        }
    }

    /// Starts the machines. If one of them fails to start, all hosts are cleaned again.
    pub fn start(&self) -> Result<Machines, HostsError> {
        // A host may have been put to use while the user was reading the plan.
        let mut targets = inspect(&self.connections, &self.file, &self.needs)?;
        for (now, agreed) in targets.iter_mut().zip(&self.targets) {
            if now.stops_glusterd && !agreed.stops_glusterd {
                return Err(HostsError::PortInUse { host: now.host.label(), port: GLUSTERD_PORT });
            }
            // The clean-up of the previous lab may still be restarting the host's glusterd.
            now.stops_glusterd = agreed.stops_glusterd;
        }
        let servers = targets.iter().map(|t| (t.host.server.clone(), t.address.into())).collect();
        let run = Run::new(self.connections.clone(), &self.file, targets);
        run.prepare(&self.needs)?;
        let machines = Machines { servers, place: Place::Remote(run) };
        self.check_network(&machines)?;
        Ok(machines)
    }

    /// Checks that the servers reach each other. Otherwise a firewall would show up much later, as
    /// an obscure error in the middle of the lab.
    fn check_network(&self, machines: &Machines) -> Result<(), HostsError> {
        let servers = machines.servers();
        let ports: Vec<String> = ports(&self.needs).map(|port| port.to_string()).collect();
        let script = format!(
            "for server in {}; do for port in {}; do
                 timeout 8 bash -c ': </dev/tcp/$0/$1' $server $port ||
                     {{ echo $server:$port; exit; }}
             done; done",
            servers.join(" "),
            ports.join(" ")
        );
        let results = in_parallel(&servers, |server| {
            match machines.run(server, &script, COMMAND_LIMIT)?.stdout.trim() {
                "" => Ok(()),
                peer => Err(HostsError::NoRoute { from: server.clone(), to: peer.into() }),
            }
        });
        results.into_iter().collect()
    }
}

/// Returns the fixed TCP ports on which each machine listens.
fn ports(needs: &Needs) -> impl Iterator<Item = u16> {
    let engines = needs.engines.iter().flat_map(|engine| engine.ports());
    [MACHINE_SSH_PORT].into_iter().chain(engines.copied())
}

fn inspect(
    connections: &Connections,
    file: &HostsFile,
    needs: &Needs,
) -> Result<Vec<Target>, HostsError> {
    let listed = |server: String| {
        let host = file.hosts.iter().find(|host| host.server == server);
        host.ok_or_else(|| HostsError::NotListed { path: file.path.clone(), server })
    };
    let hosts = needs.names().map(listed).collect::<Result<Vec<_>, _>>()?;
    let targets = HostsError::collect(in_parallel(&hosts, |host| {
        let mut words = vec!["inspect"];
        words.extend(needs.programs(&host.server).iter().map(|(name, _)| name));
        let facts = connections.host_script(host, &words, &[], COMMAND_LIMIT)?;
        judge(host, &facts, file, needs)
    }))?;
    for (index, target) in targets.iter().enumerate() {
        if let Some(same) = targets[..index].iter().find(|other| other.address == target.address) {
            let (first, second) = (same.host.label(), target.host.label());
            return Err(HostsError::SameHost { first, second, address: target.address });
        }
    }
    Ok(targets)
}

/// Decides whether a host is suitable, from the output of `host.sh inspect`.
fn judge(host: &Host, facts: &str, file: &HostsFile, needs: &Needs) -> Result<Target, HostsError> {
    let all = |kind: &str| -> Vec<&str> {
        facts.lines().filter_map(|line| line.strip_prefix(kind)?.strip_prefix(' ')).collect()
    };
    let label = host.label();
    if let Some(owner) = all("owner").first() {
        return Err(HostsError::in_use(host, owner, &file.path));
    }
    if !all("volume").is_empty() {
        return Err(HostsError::has_volumes(host, &all("volume")));
    }
    if !all("peer").is_empty() {
        return Err(HostsError::HasPool { host: label });
    }
    needs.check_programs(&host.server, &label, |name| all("missing").contains(&name))?;
    if needs.runs(&host.server, Engine::Lxc) && all("bridge").is_empty() {
        return Err(HostsError::NoBridge { host: label });
    }
    let stops_glusterd = needs.runs(&host.server, Engine::Gluster) && !all("glusterd").is_empty();
    let will_be_free = |port: u16| {
        !all("port").contains(&&*port.to_string()) || stops_glusterd && port == GLUSTERD_PORT
    };
    if let Some(port) = ports(needs).find(|port| !will_be_free(*port)) {
        return Err(HostsError::PortInUse { host: label, port });
    }

    // SSH_CONNECTION is the client's address and port, followed by the server's.
    let connection: Vec<&str> = all("connection").into_iter().flat_map(|c| c.split(' ')).collect();
    let usable = all("address").into_iter().filter_map(|text| text.parse().ok());
    let usable: Vec<Ipv4Addr> = usable.filter(|a: &Ipv4Addr| !a.is_loopback()).collect();
    let address = host.address.or_else(|| connection.get(2)?.parse().ok());
    let Some(address) = address.filter(|address| usable.contains(address)) else {
        return Err(HostsError::NoAddress { host: label, usable });
    };
    let ssh_port = connection.get(3).and_then(|port| port.parse().ok()).unwrap_or(22);
    Ok(Target { host: host.clone(), address, ssh_port, stops_glusterd })
}
