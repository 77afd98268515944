/* SPDX-License-Identifier: Apache-2.0 */

/** A node that hangs is noticed by the questions; a purge may take long. */
const QUESTION_MILLIS_MAX = 15_000;
const CHANGE_MILLIS_MAX = 300_000;

/** A call that was refused, or not answered: then its status is 0. */
class CallError extends Error {
  constructor(message, status, code = 0) {
    super(message);
    this.status = status;
    this.code = code;
  }

  /** Whether what was answered before is still the best that is known. */
  get isPassing() {
    return this.status === 0 || this.status >= 500 || this.code === 6000;
  }
}

let tenant;

/** Has all calls be for this tenant; without one, for the user's own. */
export function actFor(name) {
  tenant = name;
}

/** Answers the members of the reply. A list is sent as name.0, name.1; what is undefined is left out. */
export async function call(action, parameters = {}) {
  const [status, text] = await post(action, formOf({ tenant, ...parameters }));
  if (status === 401 && action !== "LogIn") {
    dispatchEvent(new CustomEvent("sessionend", { detail: text }));
  }
  if (status !== 200) {
    throw new CallError(text, status);
  }
  const reply = JSON.parse(text);
  if (reply.code) {
    throw new CallError(inWords(reply.message), status, reply.code);
  }
  return reply;
}

function formOf(parameters) {
  const pairs = Object.entries(parameters).flatMap(([name, value]) =>
    Array.isArray(value) ? value.map((item, n) => [`${name}.${n}`, item]) : [[name, value]],
  );
  return new URLSearchParams(pairs.filter(([, value]) => value !== undefined));
}

async function post(action, body) {
  try {
    const response = await fetch(`api/${action}`, {
      method: "POST",
      body,
      signal: AbortSignal.timeout(action.startsWith("Describe") ? QUESTION_MILLIS_MAX : CHANGE_MILLIS_MAX),
    });
    return [response.status, await response.text()];
  } catch {
    throw new CallError("This node does not answer.", 0);
  }
}

/** CMQ's wording is kept for its SDKs, and says little to people. */
function inWords(message) {
  return message
    .replace(/^(\(\d+\) ?)+/, "")
    .replace(/^no cam authentication/, "You lack a permission")
    .replace(/^server internal error/, "The cluster could not answer")
    .replace(/^(queue|topic) is not existed, or deleted/, "There is no such $1");
}
