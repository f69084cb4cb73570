// Explains why a player has not loaded.

export const SETUP_HELP =
  'Copy the files of the raft-playground package to your site and set the player attribute: for example, copy node_modules/raft-playground to public/raft-playground and set player="/raft-playground/".';
const FRAMING_HELP =
  "If it is served with X-Frame-Options or frame-ancestors, set them to SAMEORIGIN and 'self'. If this page has a Content Security Policy, it needs frame-src 'self'.";
const BROWSER_HELP = "The browser may also be too old.";
export const REDIRECT_HELP = "Configure the server to send embed.html without that redirect.";
const SCRIPT_HELP = "Do not send a policy that requires nonces with the files in its folder.";
const POLICY_HELP =
  "If this page has a Content Security Policy, serve the player from your own origin.";
export const UNSUPPORTED =
  "Raft playground: The player could not start. The browser may be too old.";

/** A failure that may go away when the download is retried. */
export class DownloadError extends Error {}

/** Returns whether reload.js is next to `url`, a player's page. */
export async function hasPlayerScript(url) {
  const response = await fetch(new URL("reload.js", url)).catch(() => null);
  return response?.ok && /script/i.test(response.headers.get("Content-Type"));
}

/** Returns the error message for a player whose frame has loaded but does not answer. */
export async function explainSilence({ url, redirectedFrom, isLocal }) {
  const help = isLocal ? `${FRAMING_HELP} ${SCRIPT_HELP}` : POLICY_HELP;
  if (!redirectedFrom) return `The player at ${url} did not start. ${help} ${BROWSER_HELP}`;

  // A redirect to embed/ makes the player look for its files in a folder that does not exist.
  const failure = `The player at ${redirectedFrom}, which redirects to ${url}, did not start.`;
  const [before, after] = await Promise.all([redirectedFrom, url].map(hasPlayerScript));
  return `${failure} ${before && !after ? REDIRECT_HELP : help}`;
}
