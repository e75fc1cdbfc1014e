//! The screen shows the information that each lesson depends on.

use std::sync::Arc;

use ratatui::style::Color;
use terrarium::lab::{Lang, Picture};
use terrarium::tui::theme::Paint;
use terrarium::world::disks::UnionName;
use terrarium::world::storage_era::{Storage, StorageEra};

use super::support::Stage;
use super::{moments, storage};

fn union_stage() -> Stage {
    Stage::storage(&storage::one_image(), Picture::Union, "en", 120, 40)
}

#[test]
fn a_long_guide_takes_the_columns_that_a_storage_diagram_can_spare() {
    let mut stage = union_stage();
    assert_eq!(stage.ui.layout(&stage.world).guide.width, 46);
    let goal = "A sentence of the goal. ".repeat(36) + "The end.";
    stage.lesson(|view| Arc::make_mut(&mut view.lab).steps[2].goal.set(Lang::En, &goal));
    let screen = stage.draw();
    assert!(screen.contains("end.") && !screen.contains("PgDn"), "{screen}");
    assert!(screen.contains("etc/hostname") && screen.contains("✗ deleted"), "{screen}");
}

#[test]
fn every_row_of_a_long_command_is_inside_its_box() {
    let mount = "mount -t aufs -o dirs=/var/lib/lxc/aufstest2/writable/=rw:\
                 /var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs";
    let mut stage = Stage::lab("en", 120, 40);
    stage.lesson(|view| Arc::make_mut(&mut view.lab).steps[2].lines[0].line = mount.into());
    let (screen, buffer) = (stage.draw(), stage.buffer());
    let first = screen.lines().position(|row| row.contains("▸ mount")).unwrap();
    let raised = stage.ui.theme.on(Paint::Text, Paint::Raised).bg.unwrap();
    let box_of = |y: usize| -> Vec<bool> {
        let row = buffer.content.chunks(120).nth(y).unwrap();
        let is_box = |bg: Color| bg == raised;
        row[..40].iter().map(|cell| is_box(cell.bg)).collect()
    };
    assert!(screen.lines().nth(first + 2).unwrap().starts_with(['=', ':', '/']), "{screen}");
    assert!((first..first + 3).all(|y| box_of(y) == [true; 40]), "{screen}");
}

#[test]
fn a_union_lists_changed_names_and_counts_the_rest() {
    let mut stage = union_stage();
    let unchanged = (0..20).map(|i| UnionName {
        path: format!("/same{i}"),
        folder: false,
        given: vec![1],
        hidden: vec![],
        whiteouts: vec![],
    });
    stage.world.union.mounts.values_mut().next().unwrap().names.extend(unchanged);
    let screen = stage.draw();
    for shown in ["etc/hostname", "home/你好", "usr/share", "23 unchanged"] {
        assert!(screen.contains(shown), "{shown}:\n{screen}");
    }
    assert!(!screen.contains("same") && !screen.contains("passwd"), "{screen}");
}

#[test]
fn the_storage_timeline_labels_every_period_and_counts_the_older_ones() {
    let mut stage = Stage::storage(&storage::brick_down(), Picture::Volume, "en", 80, 24);
    let era = |i: u64| StorageEra {
        from: stage.world.began + i * 10_000_000,
        of: Storage::Volume {
            name: "gv0".into(),
            up: 3 - i as usize % 2,
            all: 3,
            replicated: true,
        },
        behind: 0,
    };
    stage.world.storage = (0..30).map(era).collect();
    stage.world.at = stage.world.began + 300_000_000;
    let screen = stage.draw();
    let row = screen.lines().find(|row| row.starts_with(" History")).expect(&screen);
    let periods: Vec<&str> = row.split('▸').collect();
    assert!(periods.iter().all(|period| period.contains(':') && period.contains('3')), "{row}");
    assert!(row.contains(&format!("+{} earlier", 30 - periods.len())), "{row}");
    assert!(row.contains("4:50  gv0: 2 of 3 copies"), "{row}");
}

#[test]
fn a_log_cell_shows_the_term_at_every_width() {
    assert!(Stage::moment(&moments::election(), "en", 80, 24).draw().contains("4✓ 5✓ 5✓ 5?"));
    assert!(Stage::moment(&moments::election(), "en", 120, 40).draw().contains("5?  SET fig 4"));
}

#[test]
fn a_stale_candidate_shows_its_log_and_its_votes() {
    let screen = Stage::moment(&moments::election(), "en", 80, 24).draw();
    let rows = screen.lines().skip_while(|row| !row.contains("n1 CANDIDATE")).skip(1);
    let rows: Vec<String> = rows.take(2).map(|row| row.chars().take(25).collect()).collect();
    assert!(rows[0].contains("4✓ 5✓ 5✓") && rows[1].contains("votes"), "{screen}");
}
