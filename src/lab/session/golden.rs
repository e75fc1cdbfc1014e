//! Golden scripts for the state machine: each lists inputs and the exact effects that they cause.
//!
//! Time is simulated and no thread runs. Set `UPDATE_GOLDENFILES=1` to rewrite the expected output.
//!
//! | command | meaning |
//! |---|---|
//! | `open`, `check`, `hint`, `restart`, `show`, `answer Q A` | an order; `open` starts a session |
//! | `type LINE [status=N] [began=N]` | the student's command has ended |
//! | `role NODE ROLE TERM`, `kill NODE`, `freeze`, `close` | an event in the world |
//! | `sleep MS` | time passes |
//! | `view` | prints what the guide shows |

use std::error::Error;
use std::fmt::Write;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use goldenscript::{Command, Context, Runner};

use super::driver::{Driver, Shared};
use super::protocol::{Effect, Input, Order};
use super::{Outcome, Phase, View};
use crate::lab::fake_stage::Fake;
use crate::lab::{Lab, Lang, Progress, vars};
use crate::world::What;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/lab/session/scripts");

struct Script {
    fake: Arc<Fake>,
    state: tempfile::TempDir,
    driver: Option<Driver>,
    now: Instant,
    output: String,
}

impl Script {
    /// Creates a world in which n1 leads n2 and n3.
    fn new() -> Self {
        let (fake, state) = (Arc::new(Fake::new()), tempfile::tempdir().unwrap());
        // Start in the future, so that the real time at which a driver is created never matters.
        let now = Instant::now() + Duration::from_secs(3600);
        let script = Self { fake, state, driver: None, now, output: String::new() };
        for (node, role) in [("n1", "leader"), ("n2", "follower"), ("n3", "follower")] {
            script
                .fake
                .tell(node, r#"{"process":{"started":{"role":"node","machine":"","pid":7}}}"#);
            script.role(node, role, "1");
        }
        script
    }

    fn role(&self, node: &str, role: &str, term: &str) {
        let state = format!(r#"{{"term":{term},"role":"{role}","why":""}}"#);
        self.fake.tell(node, &format!(r#"{{"raft":{{"state":{state}}}}}"#));
    }

    fn driver(&mut self) -> &mut Driver {
        self.driver.as_mut().expect("the script starts with `open`")
    }

    fn open(&mut self) {
        let lab = Arc::new(Lab::from_folder(format!("{FOLDER}/lab").as_ref()).unwrap());
        let progress = Progress::open(self.state.path(), &lab.id);
        let vars = vars::pick(&lab.vars, &lab.id, progress.seed);
        let view =
            View { phase: Phase::Preparing, ..View::new(lab, 0, progress.record.clone(), vars) };
        let shown = Mutex::new(Arc::new(view.clone()));
        let shared = Shared { view: shown, cancelled: Arc::default(), changed: Box::new(|| ()) };
        self.driver = Some(Driver::new(view, self.fake.clone(), progress, Arc::new(shared)));
        self.feed(Input::Open);
    }

    fn feed(&mut self, input: Input) {
        let now = self.now;
        for effect in self.driver().machine.step(now, input) {
            let text = match &effect {
                Effect::Publish => format!("Publish {:?}", self.driver().machine.view().phase),
                Effect::Observe(query) => {
                    format!("Observe thorough={} checks={:?}", query.thorough, query.checks)
                }
                effect => format!("{effect:?}"),
            };
            writeln!(self.output, "{text}").unwrap();
            if let Some(reply) = self.driver().execute(effect) {
                self.feed(reply);
            }
        }
    }

    fn sleep(&mut self, time: Duration) {
        let end = self.now + time;
        while let Some(at) = self.driver().machine.deadline().filter(|at| *at <= end) {
            self.now = self.now.max(at);
            self.feed(Input::Timer);
        }
        self.now = end;
    }

    fn print_view(&mut self) {
        let view = self.driver().machine.view().clone();
        let mut lines = vec![format!("{:?}, {:?}", view.phase, view.state(view.at))];
        for command in view.commands(Lang::En) {
            lines.push(format!("[{}] {}", if command.done { 'x' } else { ' ' }, command.line));
        }
        lines.extend(view.next_command(Lang::En).map(|next| format!("next: {}", next.line)));
        lines.extend(view.is_waiting().then(|| "waiting".into()));
        lines.extend(view.is_lost(Lang::En).then(|| "needs a restart".into()));
        lines.extend(
            view.mistake(Lang::En).map(|it| format!("mistake: {}", it.replace("\n\n", " / "))),
        );
        lines.extend(view.hints(Lang::En).iter().map(|hint| format!("hint: {hint}")));
        lines.extend(view.kept().and_then(|it| it.returned.as_ref()).map(|it| it.key.clone()));
        for question in view.questions(Lang::En) {
            lines.extend(match question.outcome {
                Outcome::Open => None,
                Outcome::NotYet(advice) => Some(format!("unresolved: {advice}").trim().into()),
                Outcome::AsSaid(_) => Some("answered right".into()),
                Outcome::Otherwise(_) => Some("answered wrong".into()),
            });
        }
        lines.iter().for_each(|line| writeln!(self.output, "| {line}").unwrap());
    }
}

impl Runner for Script {
    type Command = Command;

    fn run(&mut self, command: &Command, _: &Context) -> Result<String, Box<dyn Error>> {
        let (mut words, mut status, mut began) = (Vec::new(), 0, 0);
        for argument in &command.args {
            match argument {
                goldenscript::Argument::Positional(word) => words.push(word.as_str()),
                goldenscript::Argument::KeyValue(key, value) if key == "status" => {
                    status = value.parse()?
                }
                goldenscript::Argument::KeyValue(_, value) => began = value.parse()?,
                other => return Err(format!("unknown argument {other:?}").into()),
            }
        }
        match (command.name.as_str(), &words[..]) {
            ("open", []) => self.open(),
            ("check", []) => self.feed(Input::Order(Order::Check)),
            ("hint", []) => self.feed(Input::Order(Order::Hint)),
            ("restart", []) => self.feed(Input::Order(Order::ResetStep)),
            ("show", []) => self.feed(Input::Order(Order::Show)),
            ("answer", [question, choice]) => {
                self.feed(Input::Order(Order::Answer((*question).into(), (*choice).into())));
            }
            ("type", [line]) => {
                let (line, folder, output) = ((*line).into(), "/".into(), String::new());
                self.fake.happen("shell", What::Typed { line, folder, status, output, began });
            }
            ("role", [node, role, term]) => self.role(node, role, term),
            ("kill", [node]) => self.fake.tell(node, r#"{"process":{"ended":{"how":"killed"}}}"#),
            ("freeze", []) => self.fake.happen("keeper", What::Clock { speed: 1.0, frozen: true }),
            ("close", []) => self.fake.happen("keeper", What::Closed),
            ("sleep", [ms]) => self.sleep(Duration::from_millis(ms.parse()?)),
            ("view", []) => self.print_view(),
            _ => return Err(format!("unknown command {command:?}").into()),
        }
        let events = self.driver().new_events();
        self.feed(events);
        Ok(std::mem::take(&mut self.output))
    }
}

macro_rules! scripts {
    ($($name:ident)*) => {$(
        #[test]
        fn $name() {
            goldenscript::run(&mut Script::new(), format!("{FOLDER}/{}", stringify!($name))).unwrap();
        }
    )*};
}

scripts!(pass substitute mistakes hints demo resume);
