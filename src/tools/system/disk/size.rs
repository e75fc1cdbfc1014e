//! Parses and formats sizes.

/// Parses a size such as `64m` or `1G`. A number without a suffix is multiplied by `unit`.
pub(super) fn parse(text: &str, unit: u64) -> Option<u64> {
    let digits = text.trim_end_matches(char::is_alphabetic);
    let unit = match text[digits.len()..].to_ascii_lowercase().as_str() {
        "" => unit,
        "b" => 1,
        "k" => 1 << 10,
        "m" => 1 << 20,
        "g" => 1 << 30,
        "t" => 1 << 40,
        _ => return None,
    };
    digits.parse::<u64>().ok()?.checked_mul(unit)
}

/// Formats a size as `df -h` does, rounding up. `base` is 1024 or 1000.
pub(super) fn human(bytes: u64, base: u64) -> String {
    let power = bytes.checked_ilog(base).unwrap_or(0).min(4);
    let (unit, suffix) = (base.pow(power), ["", "K", "M", "G", "T"][power as usize]);
    match bytes.saturating_mul(10).div_ceil(unit) {
        tenths @ ..100 if power > 0 => format!("{}.{}{suffix}", tenths / 10, tenths % 10),
        _ => format!("{}{suffix}", bytes.div_ceil(unit)),
    }
}
