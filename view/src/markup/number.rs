//! Formats numbers, such as pixel coordinates, with a limited number of decimal places. For
//! example, `tenths(12.34)` is displayed as `12.3`.
//!
//! The standard library's exact float formatting adds about 20 kB to the wasm module. Drawings need
//! only one decimal place, so this module formats through integers instead.

use std::fmt;

/// Displays a number rounded to at most the given number of decimal places, without trailing zeros.
#[derive(Clone, Copy, Debug)]
pub struct Fixed(pub f64, pub u32);

impl fmt::Display for Fixed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scale = 10_u64.pow(self.1);
        let scaled = (self.0.abs() * scale as f64).round() as u64;
        let (whole, mut fraction) = (scaled / scale, scaled % scale);
        if self.0 < 0.0 && scaled > 0 {
            f.write_str("-")?;
        }
        write!(f, "{whole}")?;
        if fraction == 0 {
            return Ok(());
        }
        let mut digits = self.1 as usize;
        while fraction.is_multiple_of(10) {
            fraction /= 10;
            digits -= 1;
        }
        write!(f, ".{fraction:0digits$}")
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
