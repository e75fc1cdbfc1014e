//! Collects and prints the peers' figures.

/// Each peer's figures, one per round.
type Figures = Vec<(String, Vec<f64>)>;

/// The rows, in the order in which they were first recorded.
#[derive(Debug, Default)]
pub struct Measured {
    peers: Vec<String>,
    rows: Vec<(String, Figures)>,
}

impl Measured {
    /// Records one round's figure.
    pub fn note(&mut self, peer: &str, row: &str, figure: f64) {
        eprintln!("  {peer}: {row}: {figure:.4}");
        if !self.peers.iter().any(|p| p == peer) {
            self.peers.push(peer.into());
        }
        let at = self.rows.iter().position(|(name, _)| name == row).unwrap_or_else(|| {
            self.rows.push((row.into(), vec![]));
            self.rows.len() - 1
        });
        let figures = &mut self.rows[at].1;
        match figures.iter_mut().find(|(p, _)| p == peer) {
            Some((_, all)) => all.push(figure),
            None => figures.push((peer.into(), vec![figure])),
        }
    }

    /// Returns a peer's median for a row.
    fn median(&self, row: usize, peer: &str) -> Option<f64> {
        let mut all = self.rows[row].1.iter().find(|(p, _)| p == peer)?.1.clone();
        all.sort_by(f64::total_cmp);
        Some(all[all.len() / 2])
    }

    /// Returns our speed-up over GlusterFS. For rates, higher figures are better.
    fn gain(&self, row: usize) -> Option<f64> {
        let (theirs, ours) = (self.median(row, "glusterfs")?, self.median(row, "ours")?);
        Some(if self.rows[row].0.contains("/s") { ours / theirs } else { theirs / ours })
    }

    /// Prints a table whose last column is our speed-up over GlusterFS.
    pub fn print(&self) {
        print!("{:<39}", "seconds, unless the row says otherwise");
        self.peers.iter().for_each(|p| print!("{p:>12}"));
        println!("{:>14}", "ours/gluster");
        for (row, (name, _)) in self.rows.iter().enumerate() {
            print!("{name:<39}");
            for peer in &self.peers {
                let cell = self.median(row, peer).map_or("–".into(), figure);
                print!("{cell:>12}");
            }
            println!("{:>14}", self.gain(row).map_or("–".into(), |g| format!("{g:.1}×")));
        }
    }

    /// Prints the table as JSON: `{"row": {"native": 0.1, "glusterfs": 4.6, "ours": 0.8, "gain":
    /// 5.7}, …}`.
    pub fn print_json(&self) {
        let mut all = serde_json::Map::new();
        for (row, (name, _)) in self.rows.iter().enumerate() {
            let mut figures = serde_json::Map::new();
            for peer in &self.peers {
                figures.insert(peer.clone(), self.median(row, peer).into());
            }
            figures.insert("gain".into(), self.gain(row).into());
            all.insert(name.clone(), figures.into());
        }
        println!("{}", serde_json::Value::Object(all));
    }
}

fn figure(value: f64) -> String {
    if value >= 100.0 { format!("{value:.0}") } else { format!("{value:.4}") }
}
