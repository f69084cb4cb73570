//! Formats numbers, such as pixel coordinates, with a limited number of decimal places. For
//! example, `tenths(12.34)` is displayed as `12.3`.

use std::fmt;

/// Displays a number rounded to at most the given number of decimal places, without trailing zeros.
#[derive(Clone, Copy, Debug)]
pub struct Fixed(pub f64, pub u32);

impl fmt::Display for Fixed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scale = 10_u64.pow(self.1) as f64;
        // The cast turns -0 and NaN into 0, which is valid in any SVG attribute.
        let scaled = (self.0 * scale).round() as i64;
        write!(f, "{}", scaled as f64 / scale)
    }
}

/// Wraps `value` for display with at most one decimal place, which is enough for pixel coordinates.
pub fn tenths(value: f64) -> Fixed {
    Fixed(value, 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounds_and_drops_trailing_zeros() {
        let table = [
            (Fixed(1.0, 1), "1"),
            (Fixed(-0.96, 1), "-1"),
            (Fixed(-0.04, 1), "0"),
            (Fixed(f64::NAN, 1), "0"),
            (Fixed(12.34, 1), "12.3"),
            (Fixed(0.05, 3), "0.05"),
            (Fixed(0.001, 4), "0.001"),
            (Fixed(-1.5, 2), "-1.5"),
        ];
        for (number, text) in table {
            assert_eq!(number.to_string(), text);
        }
    }
}
