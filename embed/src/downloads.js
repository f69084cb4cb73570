// Reads the body of a download.

/** Delays before each retry of a failed download. */
export const RETRY_DELAYS_MS = [2000, 4000, 8000, 16000, 32000, 64000];
/** Time without a single byte after which a download counts as failed. */
const STALL_TIMEOUT_MS = 15000;

/** Decodes `blob` as UTF-8, or as the UTF-16 that its byte order mark names. */
export function readText(blob) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result);
    reader.onerror = () => reject(reader.error);
    reader.readAsText(blob, "utf-8");
  });
}

/** Downloads a file, or resolves to null after an HTTP error. Rejects if the download stalls. */
export async function fetchBytes(url, options) {
  const stall = new AbortController();
  const watch = () => setTimeout(() => stall.abort(), STALL_TIMEOUT_MS);
  let timer = watch();

  try {
    const response = await fetch(url, { ...options, signal: stall.signal });
    if (!response.ok) return null;

    // A copy of the body is read only to restart the timer whenever bytes arrive.
    const progress = response.clone().body.getReader();
    while (!(await progress.read()).done) {
      clearTimeout(timer);
      timer = watch();
    }
    return await response.arrayBuffer();
  } finally {
    clearTimeout(timer);
  }
}
