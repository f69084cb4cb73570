//! Zoom and pan state of the sequence diagram.
//!
//! All positions here, including `end` (the end of the run), are in microseconds.

/// Minimum span of the time axis, in microseconds.
const MIN_SPAN_US: f64 = 500.0;
/// Initial span, in microseconds. It fits a few elections or several heartbeats.
const INITIAL_SPAN_US: f64 = 400_000.0;

/// Maximum span as a multiple of the run's length. The excess leaves space after the playhead.
const MAX_SPAN_FACTOR: f64 = 1.15;

/// Bounds within which `reveal` does not scroll, as fractions of the span from the left edge.
const LEFT_LIMIT: f64 = 0.04;
const RIGHT_LIMIT: f64 = 0.88;
/// Fraction of the span that is shown before a position after scrolling back to it, unless the run
/// starts later.
const LEFT_MARGIN: f64 = 0.12;
/// Fraction of the span that the run still fills when the window is scrolled all the way right.
const MIN_FILLED: f64 = 0.2;

/// The visible range of a run, in microseconds.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ViewWindow {
    /// Position of the left edge.
    pub from: f64,
    /// Length of the visible range.
    pub span: f64,
}

impl Default for ViewWindow {
    fn default() -> ViewWindow {
        ViewWindow {
            from: 0.0,
            span: INITIAL_SPAN_US,
        }
    }
}

impl ViewWindow {
    /// Returns the x coordinate of a time in a diagram that is `width` pixels wide.
    pub fn x_of(self, time_us: u64, width: f64) -> f64 {
        (time_us as f64 - self.from) / self.span * width
    }

    /// Returns the position at the coordinate `x` of a diagram that is `width` pixels wide.
    pub fn position_at(self, x: f64, width: f64) -> f64 {
        self.from + x / width.max(1.0) * self.span
    }

    /// Scales the span by `factor` while keeping the position `around` fixed on screen. A factor
    /// below 1 zooms in.
    pub fn zoom(&mut self, factor: f64, around: f64, end: f64) {
        let max_span = (end * MAX_SPAN_FACTOR).max(INITIAL_SPAN_US);
        let span = (self.span * factor).clamp(MIN_SPAN_US, max_span);
        self.from = around - (around - self.from) * span / self.span;
        self.span = span;
        self.clamp_to_run(end);
    }

    /// Scrolls by `fraction` of the span.
    pub fn pan(&mut self, fraction: f64, end: f64) {
        self.from += fraction * self.span;
        self.clamp_to_run(end);
    }

    /// Zooms to show the whole run.
    pub fn fit(&mut self, end: f64) {
        self.from = 0.0;
        self.span = end.max(1.0) * MAX_SPAN_FACTOR;
        self.zoom(1.0, 0.0, end);
    }

    /// Scrolls to bring `position` into view, with a margin, unless it is already well inside the
    /// window.
    pub fn reveal(&mut self, position: f64) {
        if position > self.from + self.span * RIGHT_LIMIT {
            self.from = position - self.span * RIGHT_LIMIT;
        } else if position < self.from + self.span * LEFT_LIMIT {
            self.from = (position - self.span * LEFT_MARGIN).max(0.0);
        }
    }

    fn clamp_to_run(&mut self, end: f64) {
        let max_from = (end - self.span * MIN_FILLED).max(0.0);
        self.from = self.from.clamp(0.0, max_from);
    }
}

/// Returns the smallest tick interval (1, 2 or 5 times a power of ten) that divides `span` into at
/// most `max_ticks` intervals.
pub fn axis_step(span: f64, max_ticks: f64) -> f64 {
    let mut step = 1.0;
    loop {
        for factor in [1.0, 2.0, 5.0] {
            if span / (step * factor) <= max_ticks {
                return step * factor;
            }
        }
        step *= 10.0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zoom_keeps_anchor_fixed_and_stays_within_run() {
        let mut window = ViewWindow {
            from: 1_000_000.0,
            ..ViewWindow::default()
        };
        let (position, end) = (1_100_000.0, 9_000_000.0);
        let fraction = |window: &ViewWindow| (position - window.from) / window.span;
        let before = fraction(&window);
        window.zoom(0.5, position, end);
        assert!((fraction(&window) - before).abs() < 1e-9);
        assert!((window.span - INITIAL_SPAN_US / 2.0).abs() < 1e-6);

        for _ in 0..60 {
            window.zoom(0.5, position, end);
        }
        assert!((window.span - MIN_SPAN_US).abs() < 1e-6);

        for _ in 0..60 {
            window.zoom(2.0, position, end);
        }
        assert!(window.from.abs() < 1e-6 && window.span <= end * MAX_SPAN_FACTOR);

        window.pan(50.0, end);
        assert!(window.from < end);
    }

    #[test]
    fn reveal_scrolls_only_when_needed() {
        let mut window = ViewWindow::default();
        window.reveal(100_000.0);
        assert!(window.from.abs() < 1e-6, "it is in sight");

        window.reveal(900_000.0);
        assert!(window.from > 500_000.0 && window.from + window.span > 900_000.0);

        let from = window.from;
        window.reveal(800_000.0);
        assert!(
            (window.from - from).abs() < 1e-6,
            "stepping back moves nothing else"
        );

        window.reveal(0.0);
        assert!(window.from.abs() < 1e-6);
    }

    #[test]
    fn axes_have_round_steps() {
        let table = [
            (400_000.0, 8.0, 50_000.0),
            (90.0, 10.0, 10.0),
            (7.0, 8.0, 1.0),
        ];
        for (span, max_ticks, step) in table {
            assert!((axis_step(span, max_ticks) - step).abs() < 1e-9);
        }
    }
}
