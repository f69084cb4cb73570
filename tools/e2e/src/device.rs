//! The devices that a browser window can emulate.

/// Viewport size, input type and user preferences of an emulated device.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the settings are independent"
)]
pub(crate) struct DeviceProfile {
    /// Viewport width in CSS pixels.
    pub(crate) width: u32,
    /// Viewport height in CSS pixels.
    pub(crate) height: u32,
    /// Whether the user prefers a dark color scheme.
    pub(crate) dark: bool,
    /// Whether the system forces its own colors, as Windows High Contrast does. Chromium only.
    pub(crate) forced_colors: bool,
    /// Whether the user prefers reduced motion.
    pub(crate) reduced_motion: bool,
    /// Whether the device has a touchscreen instead of a mouse.
    pub(crate) touch: bool,
}

impl DeviceProfile {
    /// A laptop with the light theme.
    pub(crate) const DESKTOP: DeviceProfile = DeviceProfile {
        width: 1280,
        height: 800,
        dark: false,
        forced_colors: false,
        reduced_motion: false,
        touch: false,
    };

    /// The most common laptop screen, which is wider and shorter.
    pub(crate) const SHORT_LAPTOP: DeviceProfile = DeviceProfile {
        width: 1366,
        height: 768,
        ..DeviceProfile::DESKTOP
    };

    /// A tablet in portrait orientation.
    pub(crate) const TABLET: DeviceProfile = DeviceProfile {
        width: 768,
        height: 1024,
        ..DeviceProfile::DESKTOP
    };

    /// A phone with a touchscreen.
    pub(crate) const PHONE: DeviceProfile = DeviceProfile {
        width: 390,
        height: 844,
        dark: false,
        forced_colors: false,
        reduced_motion: false,
        touch: true,
    };

    /// The part of a phone's screen that is left between the bars of its browser.
    pub(crate) const SHORT_PHONE: DeviceProfile = DeviceProfile {
        height: 664,
        ..DeviceProfile::PHONE
    };

    /// A narrow phone.
    pub(crate) const SMALL_PHONE: DeviceProfile = DeviceProfile {
        width: 360,
        height: 740,
        ..DeviceProfile::PHONE
    };

    /// The phones with the least height: two small ones between the bars of their browsers, and one
    /// in landscape orientation.
    pub(crate) const SHORTEST_PHONES: [DeviceProfile; 3] = [
        DeviceProfile::phone(375, 553),
        DeviceProfile::phone(320, 454),
        DeviceProfile::phone(844, 390),
    ];

    /// Returns a phone with the given viewport.
    pub(crate) const fn phone(width: u32, height: u32) -> DeviceProfile {
        DeviceProfile {
            width,
            height,
            ..DeviceProfile::PHONE
        }
    }
}
