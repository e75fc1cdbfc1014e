//! Colours. The hue shows the Raft term, and the brightness shows how certain something is: a
//! committed entry is bright, for example. The only other colours are green for yes and red for no.
//!
//! A [`Paint`] names what a colour is used for. The [`Theme`] maps it to 24-bit colour, 256
//! colours, 16 colours or none. With 16 colours or none, only bright backgrounds are shown (in
//! reverse video), so a diagram must never rely on a dark background alone ([`Theme::grounds`]).

use ratatui::style::{Color, Modifier, Style};

use crate::raft::Term;

/// The meaning of a colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Paint {
    /// The background of the whole screen.
    Ground,
    /// The background of the shell.
    Shell,
    /// The background of a pane.
    Pane,
    /// The background of a pane that shows the past.
    Past,
    /// The background of commands, and of boxes without a term.
    Raised,
    /// The path of a message.
    Way,
    /// Secondary text.
    Dim,
    Text,
    /// Emphasised text.
    Bright,
    /// Text on a bright background.
    Ink,
    /// Yes.
    Good,
    /// No.
    Bad,
    /// The background of a refusal.
    Refused,
    /// The text of a refusal.
    Refusal,
    /// The full colour of a term, for something definite such as a committed entry.
    Lit(Term),
    /// The remaining part of a timer bar.
    Half(Term),
    /// Something unconfirmed, such as an uncommitted entry. Also the elapsed part of a timer bar.
    Mid(Term),
    /// The box of a follower.
    Dark(Term),
    /// Text on a `Half`, `Mid` or `Dark` background, and the background of an entry in flight.
    Soft(Term),

    /// The selected item.
    Selected,
}

/// The number of colours that the terminal supports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Depth {
    /// None: `NO_COLOR`.
    #[default]
    None,
    /// The 16 standard colours, whose appearance depends on the terminal.
    Sixteen,
    /// 256.
    Indexed,
    /// 24 bits.
    Full,
}

impl Depth {
    /// Detects the depth from `NO_COLOR` (no-color.org), `COLORTERM` and `TERM`.
    pub fn of_environment() -> Self {
        let get = |name| std::env::var(name).unwrap_or_default();
        Self::detect(&get("NO_COLOR"), &get("COLORTERM"), &get("TERM"))
    }

    fn detect(no_color: &str, colorterm: &str, term: &str) -> Self {
        match (colorterm, term) {
            _ if !no_color.is_empty() => Self::None,
            ("truecolor" | "24bit", _) => Self::Full,
            _ if term.ends_with("-direct") => Self::Full,
            _ if term.contains("256color") => Self::Indexed,
            _ => Self::Sixteen,
        }
    }
}

/// A 24-bit colour and its substitute in the 256-colour palette.
type Shade = (u32, u8);

/// The colours of a theme.
struct Palette {
    name: &'static str,
    ground: Shade,
    shell: Shade,
    pane: Shade,
    past: Shade,
    raised: Shade,
    way: Shade,
    dim: Shade,
    text: Shade,
    bright: Shade,
    ink: Shade,
    good: Shade,
    bad: Shade,
    refused: u8,
    refusal: u8,
    /// The colour with which a term's colour is mixed to dim it.
    base: u32,
    /// For terms 1 to 8: the 24-bit colour; the 256-colour indexes for `Lit`, `Half`, `Mid`, `Dark`
    /// and `Soft`; and the 16-colour value.
    terms: [(u32, [u8; 5], Color); 8],
    /// The colours for yes and no on a 16-colour terminal.
    sixteen: [Color; 2],
}

/// All themes.
const PALETTES: [Palette; 3] = [
    Palette {
        name: "dark",
        ground: (0x07090C, 232),
        shell: (0x0C1016, 233),
        pane: (0x151C25, 235),
        past: (0x2B2822, 237),
        raised: (0x273343, 238),
        way: (0x4A596E, 242),
        dim: (0x95A2B4, 248),
        text: (0xD5DDE8, 253),
        bright: (0xFFFFFF, 231),
        ink: (0x07090C, 232),
        good: (0x5BD68A, 78),
        bad: (0xFF6464, 203),
        refused: 52,
        refusal: 217,
        base: 0x000000,
        terms: [
            (0x6AA5FF, [75, 67, 24, 17, 153], Color::LightBlue),
            (0xFFAE3D, [215, 172, 130, 94, 230], Color::LightYellow),
            (0xDF68AE, [169, 132, 89, 53, 218], Color::LightMagenta),
            (0x8CF5E8, [123, 73, 30, 23, 195], Color::LightCyan),
            (0xF3F07A, [228, 143, 58, 58, 229], Color::White),
            (0xA566FF, [135, 98, 56, 55, 183], Color::Magenta),
            (0xB5702F, [137, 137, 95, 95, 223], Color::Yellow),
            (0x4C8A94, [109, 103, 60, 60, 195], Color::Cyan),
        ],
        sixteen: [Color::LightGreen, Color::LightRed],
    },
    Palette {
        name: "light",
        ground: (0xD3DAE3, 253),
        shell: (0xFFFFFF, 231),
        pane: (0xF1F4F8, 255),
        past: (0xEDE4D3, 230),
        raised: (0xDCE3EC, 254),
        way: (0x93A1B3, 247),
        dim: (0x505D73, 240),
        text: (0x222C3A, 236),
        bright: (0x000000, 16),
        ink: (0xFFFFFF, 231),
        good: (0x12703B, 22),
        bad: (0xC0262D, 124),
        refused: 217,
        refusal: 88,
        base: 0xFFFFFF,
        terms: [
            (0x1F5FCC, [26, 68, 111, 153, 17], Color::Blue),
            (0xA85400, [130, 137, 180, 223, 52], Color::Yellow),
            (0x7E1459, [89, 132, 175, 182, 53], Color::Magenta),
            (0x0A8190, [30, 73, 116, 152, 23], Color::Cyan),
            (0x6E7000, [58, 101, 186, 187, 58], Color::DarkGray),
            (0x7A35D6, [92, 134, 183, 189, 54], Color::LightBlue),
            (0xC2188F, [162, 169, 212, 225, 53], Color::LightMagenta),
            (0x3F4A5A, [239, 244, 248, 250, 235], Color::Black),
        ],
        sixteen: [Color::Green, Color::Red],
    },
    Palette {
        name: "contrast",
        ground: (0x000000, 16),
        shell: (0x000000, 16),
        pane: (0x000000, 16),
        past: (0x241D0C, 234),
        raised: (0x303030, 236),
        way: (0x9A9A9A, 247),
        dim: (0xCCD2DA, 252),
        text: (0xFFFFFF, 231),
        bright: (0xFFFFFF, 231),
        ink: (0x000000, 16),
        good: (0x7CFFAE, 121),
        bad: (0xFF9A9A, 210),
        refused: 52,
        refusal: 217,
        base: 0x000000,
        terms: [
            (0x86B9FF, [111, 67, 24, 17, 195], Color::LightBlue),
            (0xFFC35C, [221, 136, 94, 52, 230], Color::LightYellow),
            (0xF58AC4, [211, 132, 89, 53, 225], Color::LightMagenta),
            (0xB4FFF6, [159, 73, 30, 23, 195], Color::LightCyan),
            (0xFFFF8A, [228, 143, 58, 58, 230], Color::White),
            (0xB27CFF, [141, 98, 56, 55, 225], Color::Magenta),
            (0xC98345, [137, 137, 95, 95, 230], Color::Yellow),
            (0x5AA0A8, [109, 103, 60, 60, 195], Color::Cyan),
        ],
        sixteen: [Color::LightGreen, Color::LightRed],
    },
];

/// The appearance of each [`Paint`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Theme {
    index: usize,
    depth: Depth,
}

impl Theme {
    /// Returns the theme with this name (`dark`, `light` or `contrast`). An unknown name gives
    /// `dark`.
    pub fn new(name: &str, depth: Depth) -> Self {
        Self { index: PALETTES.iter().position(|p| p.name == name).unwrap_or(0), depth }
    }

    /// Returns the next theme, wrapping around.
    #[must_use]
    pub fn next(self) -> Self {
        Self { index: (self.index + 1) % PALETTES.len(), ..self }
    }

    /// Returns the name of the theme.
    pub fn name(self) -> &'static str {
        self.palette().name
    }

    /// Returns whether colour is disabled.
    pub fn colourless(self) -> bool {
        self.depth == Depth::None
    }

    /// Returns whether dark backgrounds are visible. If they are not, diagrams must draw outlines.
    pub fn grounds(self) -> bool {
        matches!(self.depth, Depth::Indexed | Depth::Full)
    }

    /// Returns the style of text in this colour on the existing background.
    pub fn of(self, paint: Paint) -> Style {
        match paint {
            Paint::Selected => self.on(Paint::Ink, Paint::Text),
            Paint::Bright => self.ink(paint).add_modifier(Modifier::BOLD),
            paint => self.ink(paint),
        }
    }

    fn ink(self, paint: Paint) -> Style {
        Style::new().fg(self.colour(paint))
    }

    /// Returns the style of text in the colour `ink` on the background `ground`.
    pub fn on(self, ink: Paint, ground: Paint) -> Style {
        use Paint::{Bad, Bright, Good, Lit, Soft, Text};
        let lit = matches!(ground, Lit(_) | Soft(_) | Good | Bad | Text | Bright);
        match (self.grounds(), lit) {
            (true, _) => self.ink(ink).bg(self.colour(ground)),
            (false, false) => self.ink(ink).bg(Color::Reset).remove_modifier(Modifier::REVERSED),
            (false, true) => self.ink(ground).bg(Color::Reset).add_modifier(Modifier::REVERSED),
        }
    }

    /// Returns the style of text that is fading in. Its colour is a blend of the background `from`
    /// and the colour `paint`, and `share` is the fraction of `paint` in that blend.
    pub fn rise(self, from: Paint, paint: Paint, share: f64) -> Style {
        let colour = match (self.depth, paint) {
            (Depth::Full, _) => rgb(mix(self.bits(from), self.bits(paint), share)),
            (Depth::Indexed, Paint::Lit(term)) if share < 0.5 => self.colour(Paint::Mid(term)),
            (Depth::Indexed, Paint::Lit(term)) if share < 0.8 => self.colour(Paint::Half(term)),
            _ => self.colour(paint),
        };
        Style::new().fg(colour)
    }

    fn palette(self) -> &'static Palette {
        &PALETTES[self.index]
    }

    fn colour(self, paint: Paint) -> Color {
        match self.depth {
            Depth::None => Color::Reset,
            Depth::Sixteen => self.sixteen(paint),
            Depth::Indexed => Color::Indexed(self.indexed(paint)),
            Depth::Full => rgb(self.bits(paint)),
        }
    }

    fn sixteen(self, paint: Paint) -> Color {
        let palette = self.palette();
        match paint {
            Paint::Lit(t) | Paint::Half(t) | Paint::Mid(t) | Paint::Dark(t) | Paint::Soft(t) => {
                palette.terms[hue(t)].2
            }
            Paint::Good => palette.sixteen[0],
            Paint::Bad | Paint::Refusal => palette.sixteen[1],
            _ => Color::Reset,
        }
    }

    fn indexed(self, paint: Paint) -> u8 {
        let palette = self.palette();
        match paint {
            Paint::Lit(t) => palette.terms[hue(t)].1[0],
            Paint::Half(t) => palette.terms[hue(t)].1[1],
            Paint::Mid(t) => palette.terms[hue(t)].1[2],
            Paint::Dark(t) => palette.terms[hue(t)].1[3],
            Paint::Soft(t) => palette.terms[hue(t)].1[4],
            Paint::Refused => palette.refused,
            Paint::Refusal => palette.refusal,
            paint => self.plain(paint).1,
        }
    }

    fn bits(self, paint: Paint) -> u32 {
        let palette = self.palette();
        let term = |t: Term| palette.terms[hue(t)].0;
        match paint {
            Paint::Lit(t) => term(t),
            Paint::Half(t) => mix(palette.base, term(t), 0.7),
            Paint::Mid(t) => mix(palette.base, term(t), 0.4),
            Paint::Dark(t) => mix(palette.base, term(t), 0.27),
            Paint::Soft(t) => mix(term(t), palette.bright.0, 0.5),
            Paint::Refused => mix(palette.pane.0, palette.bad.0, 0.35),
            Paint::Refusal => mix(palette.bad.0, palette.bright.0, 0.45),
            paint => self.plain(paint).0,
        }
    }

    /// Returns a colour that comes directly from the palette.
    fn plain(self, paint: Paint) -> Shade {
        let palette = self.palette();
        match paint {
            Paint::Ground => palette.ground,
            Paint::Shell => palette.shell,
            Paint::Pane => palette.pane,
            Paint::Past => palette.past,
            Paint::Raised => palette.raised,
            Paint::Way => palette.way,
            Paint::Dim => palette.dim,
            Paint::Bright => palette.bright,
            Paint::Ink => palette.ink,
            Paint::Good => palette.good,
            Paint::Bad => palette.bad,
            _ => palette.text,
        }
    }
}

/// Returns the index of a term's colour. The eight colours repeat, and term 0 uses the last one.
fn hue(term: Term) -> usize {
    usize::try_from((term + 7) % 8).unwrap_or(0)
}

fn rgb(bits: u32) -> Color {
    Color::from_u32(bits)
}

/// Blends the fraction `share` of `b` into `a`.
fn mix(a: u32, b: u32, share: f64) -> u32 {
    let part = |shift: u32| {
        let (a, b) = (f64::from(a >> shift & 0xFF), f64::from(b >> shift & 0xFF));
        ((a + (b - a) * share).round() as u32) << shift
    };
    part(16) | part(8) | part(0)
}

#[cfg(test)]
mod tests {
    use ratatui::style::{Color, Style};

    use super::{Depth, Paint, Theme};

    const DEPTHS: [Depth; 2] = [Depth::Indexed, Depth::Full];

    /// Returns the relative luminance as WCAG 2 defines it.
    fn luminance(colour: Color) -> f64 {
        let cube = |i: u8| f64::from([0u8, 95, 135, 175, 215, 255][usize::from(i)]);
        let [r, g, b] = match colour {
            Color::Rgb(r, g, b) => [r, g, b].map(f64::from),
            Color::Indexed(i @ 232..) => [f64::from(8 + 10 * (i - 232)); 3],
            Color::Indexed(i) => [cube((i - 16) / 36), cube((i - 16) / 6 % 6), cube((i - 16) % 6)],
            other => panic!("{other} has no known RGB value"),
        };
        let linear = |c: f64| {
            if c <= 10.0 { c / 255.0 / 12.92 } else { ((c / 255.0 + 0.055) / 1.055).powf(2.4) }
        };
        0.2126 * linear(r) + 0.7152 * linear(g) + 0.0722 * linear(b)
    }

    fn contrast(style: Style) -> f64 {
        let (a, b) = (luminance(style.fg.unwrap()), luminance(style.bg.unwrap()));
        (a.max(b) + 0.05) / (a.min(b) + 0.05)
    }

    /// Text has a contrast of at least 4:1 in every theme, with 24-bit and with 256 colours.
    #[test]
    fn every_text_can_be_read() {
        let terms = (1..=8).flat_map(|t| {
            let soft = [Paint::Mid(t), Paint::Dark(t)].map(|ground| (Paint::Soft(t), ground));
            [(Paint::Ink, Paint::Lit(t)), (Paint::Ink, Paint::Soft(t)), soft[0], soft[1]]
        });
        let plain = [Paint::Text, Paint::Dim, Paint::Bright, Paint::Good, Paint::Bad]
            .into_iter()
            .flat_map(|ink| [Paint::Ground, Paint::Shell, Paint::Pane].map(|ground| (ink, ground)));
        let rest = [
            (Paint::Text, Paint::Raised),
            (Paint::Dim, Paint::Raised),
            (Paint::Dim, Paint::Past),
            (Paint::Ink, Paint::Good),
            (Paint::Ink, Paint::Text),
            (Paint::Refusal, Paint::Refused),
        ];
        let mut pale = Vec::new();
        for (ink, ground) in terms.chain(plain).chain(rest) {
            for (name, depth) in
                ["dark", "light", "contrast"].into_iter().flat_map(|n| DEPTHS.map(|d| (n, d)))
            {
                let seen = contrast(Theme::new(name, depth).on(ink, ground));
                pale.extend(
                    (seen < 4.0)
                        .then(|| format!("{name} {depth:?}: {ink:?} on {ground:?} has {seen:.2}")),
                );
            }
        }
        assert!(pale.is_empty(), "{}", pale.join("\n"));
    }

    #[test]
    fn the_depth_comes_from_the_environment_and_no_color_wins() {
        assert_eq!(Depth::detect("", "truecolor", "xterm"), Depth::Full);
        assert_eq!(Depth::detect("", "", "xterm-256color"), Depth::Indexed);
        assert_eq!(Depth::detect("", "", "linux"), Depth::Sixteen);
        assert_eq!(Depth::detect("1", "truecolor", "xterm-256color"), Depth::None);
    }

    /// Eight consecutive terms have distinct bright and dark colours at every depth. The ninth
    /// repeats the first.
    #[test]
    fn a_term_has_its_colour() {
        for (name, depth) in ["dark", "light", "contrast"]
            .into_iter()
            .flat_map(|n| [Depth::Sixteen, Depth::Indexed, Depth::Full].map(|depth| (n, depth)))
        {
            let theme = Theme::new(name, depth);
            for paint in [Paint::Lit, Paint::Dark] {
                let colour = |term| theme.of(paint(term)).fg.expect("a colour").to_string();
                let mut colours: Vec<_> = (1..=8)
                    .map(colour)
                    .chain(
                        [theme.of(Paint::Good), theme.of(Paint::Bad)]
                            .map(|s| s.fg.expect("a colour").to_string()),
                    )
                    .collect();
                colours.sort();
                colours.dedup();
                assert_eq!((colours.len(), colour(9)), (10, colour(1)), "{name} {depth:?}");
            }
        }
    }
}
