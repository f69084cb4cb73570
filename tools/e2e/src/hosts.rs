//! Hosting setups that the test server can imitate, such as a site with a strict Content Security
//! Policy or an npm CDN. The first segment of the request path selects one.
//!
//! Hosts that serve the player on its own take its files from the packed npm tarball, so the
//! element's tests run on exactly what is published.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

const TARBALL: &str = concat!("raft-playground-", env!("CARGO_PKG_VERSION"), ".tgz");

/// A page with no Content Security Policy and no content.
const BLANK_PAGE: &str = "<!doctype html><html lang=\"en\"><head><title>Host</title>\
    <link rel=\"icon\" href=\"data:,\"></head><body></body></html>";

/// A page that browsers lay out in quirks mode.
const PAGE_WITHOUT_DOCTYPE: &str = "<link rel=\"icon\" href=\"data:,\">\
    <script type=\"module\" src=\"raft-playground.js\"></script>";

/// A kind of web host.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum WebHost {
    /// The site, with a strict Content Security Policy and CORS.
    Site,
    /// The site without any Content Security Policy, so that only escaping protects it.
    Unprotected,
    /// The site on a server that does not know the media type of WebAssembly, such as nginx 1.20.
    NoWasmType,
    /// A copy of the package, with a strict Content Security Policy and without CORS.
    Package,
    /// A copy of the package on a cross-origin isolated site, with CORS.
    Isolated,
    /// A copy of the package that forbids frames.
    FramesDenied,
    /// A copy of the package that requires Trusted Types.
    TrustedTypes,
    /// An npm CDN: CORS, and HTML as `text/plain`.
    Cdn,
    /// Redirects every request to the CDN on the second origin.
    Redirect,
    /// A copy of the package that redirects `embed.html` to `embed/`, and serves it there.
    TrailingSlash,
    /// A copy of the package that redirects `embed.html` to a page that does not exist.
    LostSubpath,
    /// A single-page app that answers every path with the same blank page.
    Blank,
    /// The React app in the folder that `REACT_APP` names.
    React,
}

impl WebHost {
    /// Splits a path into its host and the path on that host.
    pub(crate) fn from_path(path: &str) -> (WebHost, &str) {
        match path.split_once('/') {
            Some(("unprotected", rest)) => (WebHost::Unprotected, rest),
            Some(("no-wasm-type", rest)) => (WebHost::NoWasmType, rest),
            Some(("raft-playground", rest)) => (WebHost::Package, rest),
            Some(("isolated", rest)) => (WebHost::Isolated, rest),
            Some(("frames-denied", rest)) => (WebHost::FramesDenied, rest),
            Some(("trusted-types", rest)) => (WebHost::TrustedTypes, rest),
            Some(("cdn", rest)) => (WebHost::Cdn, rest),
            Some(("redirect", rest)) => (WebHost::Redirect, rest),
            Some(("trailing-slash", rest)) => (WebHost::TrailingSlash, rest),
            Some(("lost-subpath", rest)) => (WebHost::LostSubpath, rest),
            Some(("blank", rest)) => (WebHost::Blank, rest),
            Some(("react", rest)) => (WebHost::React, rest),
            _ => (WebHost::Site, path),
        }
    }

    /// Returns the names and values of the host's security headers.
    pub(crate) fn headers(self) -> &'static [(&'static str, &'static str)] {
        const CORS: (&str, &str) = ("Access-Control-Allow-Origin", "*");
        match self {
            WebHost::Site | WebHost::Unprotected | WebHost::Redirect => &[CORS],
            WebHost::Isolated => &[
                CORS,
                ("Cross-Origin-Embedder-Policy", "require-corp"),
                ("Cross-Origin-Resource-Policy", "cross-origin"),
            ],
            WebHost::FramesDenied => &[("X-Frame-Options", "DENY")],
            WebHost::TrustedTypes => &[(
                "Content-Security-Policy",
                "require-trusted-types-for 'script'",
            )],
            WebHost::Cdn => &[CORS, ("X-Content-Type-Options", "nosniff")],
            WebHost::Package
            | WebHost::NoWasmType
            | WebHost::TrailingSlash
            | WebHost::LostSubpath
            | WebHost::Blank
            | WebHost::React => &[],
        }
    }

    /// Returns the URL to which the host redirects a request, if it does. `port` is the server's.
    pub(crate) fn redirect(self, port: u16, path: &str) -> Option<String> {
        match (self, path) {
            (WebHost::Redirect, _) => Some(format!("http://localhost:{port}/cdn/{path}")),
            (WebHost::TrailingSlash, "embed.html") => Some("embed/".to_owned()),
            (WebHost::LostSubpath, "embed.html") => Some("/embed".to_owned()),
            _ => None,
        }
    }

    /// Returns whether the host sends the strict Content Security Policy.
    pub(crate) fn has_policy(self) -> bool {
        matches!(self, WebHost::Site | WebHost::Package | WebHost::Isolated)
    }
}

/// The files of all hosts.
pub(crate) struct HostedFiles {
    site: PathBuf,
    /// The temporary folder into which the tarball is unpacked on first use.
    unpacked: PathBuf,
    /// Whether unpacking succeeded, once it has been tried. A failure is not retried.
    is_unpacked: OnceLock<bool>,
}

impl HostedFiles {
    /// Serves `site` and the tarball in it.
    pub(crate) fn new(site: &Path) -> HostedFiles {
        // Each server deletes its folder on drop, so they cannot share one.
        static SERVERS: AtomicUsize = AtomicUsize::new(0);
        let server = SERVERS.fetch_add(1, Ordering::Relaxed);
        let name = format!("raftworks-e2e-package-{}-{server}", std::process::id());
        HostedFiles {
            site: site.to_owned(),
            unpacked: std::env::temp_dir().join(name),
            is_unpacked: OnceLock::new(),
        }
    }

    /// Reads a file of a host.
    pub(crate) fn read(&self, host: WebHost, path: &str) -> Option<Vec<u8>> {
        let is_page = Path::new(path)
            .extension()
            .is_some_and(|extension| extension == "html");
        let folder = match host {
            WebHost::Unprotected if is_page => {
                let page = std::fs::read_to_string(self.site.join(path)).ok()?;
                let policy = "http-equiv=\"Content-Security-Policy\"";
                return Some(page.replace(policy, "name=\"disabled\"").into());
            }
            WebHost::Site | WebHost::Unprotected | WebHost::NoWasmType => self.site.clone(),
            WebHost::TrailingSlash if path == "embed/index.html" => {
                return self.read(WebHost::Package, "embed.html");
            }
            // The demo page is not in the package, but its relative URLs resolve there.
            WebHost::Package | WebHost::Isolated if path == "host.html" => self.site.clone(),
            WebHost::Package if path == "no-doctype.html" => {
                return Some(PAGE_WITHOUT_DOCTYPE.into());
            }
            WebHost::Package
            | WebHost::Isolated
            | WebHost::FramesDenied
            | WebHost::TrustedTypes
            | WebHost::TrailingSlash
            | WebHost::LostSubpath
            | WebHost::Cdn => self.ensure_unpacked()?,
            WebHost::React => std::env::var_os("REACT_APP")?.into(),
            WebHost::Blank => return Some(BLANK_PAGE.into()),
            WebHost::Redirect => return None,
        };
        std::fs::read(folder.join(path)).ok()
    }

    fn ensure_unpacked(&self) -> Option<PathBuf> {
        let is_unpacked = self.is_unpacked.get_or_init(|| self.unpack());
        // npm puts the files of a tarball into a folder named `package`.
        is_unpacked.then(|| self.unpacked.join("package"))
    }

    fn unpack(&self) -> bool {
        let mut tar = Command::new("tar");
        tar.arg("-xzf").arg(self.site.join(TARBALL));
        tar.arg("-C").arg(&self.unpacked);

        let is_unpacked = std::fs::create_dir_all(&self.unpacked).is_ok()
            && tar.status().is_ok_and(|status| status.success());
        if !is_unpacked {
            eprintln!("cannot unpack {TARBALL}; `cargo xtask site` builds it");
        }
        is_unpacked
    }
}

impl Drop for HostedFiles {
    fn drop(&mut self) {
        // The folder exists only if a test used the package.
        let _ = std::fs::remove_dir_all(&self.unpacked);
    }
}
