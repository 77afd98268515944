/* SPDX-License-Identifier: Apache-2.0 */

import { route } from "./route.js";

/** Queries time out quickly to detect an unresponsive node. Changes, such as a purge, may take much longer. */
const QUESTION_MILLIS_MAX = 15_000;
const CHANGE_MILLIS_MAX = 300_000;
const PATIENCE_MILLIS = 60_000;
const QUESTION = /^(Browse|Describe|Export|Get|Preview|Query|Read|Tail)/;

/** The node closes the connection for a larger request, which the browser may report as a network failure. */
const REQUEST_BYTES_MAX = 2 ** 20;

/** A rejected value or call, or a call without a response. */
export class CallError extends Error {
  /**
   * @param {string} message
   * @param {{ status?: number, parameter?: string, rule?: string, min?: number, max?: number }} [problem] Without a
   *   response, the status is 0.
   * @param {boolean} [isChange]
   */
  constructor(message, { status = 400, parameter, rule, min, max } = {}, isChange = false) {
    super(message);
    this.status = status;
    this.parameter = parameter;
    this.allowed = { rule, min, max };
    /** The failure is transient, so the previous response is still the best available data. */
    this.isPassing = status === 0 || status === 429 || (status >= 500 && status !== 507);
    /** The change may have taken effect. Status 502 comes from a proxy. */
    this.isUnknown = isChange && [0, 500, 502, 504].includes(status);
    /** Someone else has changed the settings. */
    this.isConflict = status === 412;
  }
}

/**
 * Calls an action for the tenant in the URL. Arrays are sent as name.0, name.1 and so on; undefined values are omitted.
 * @template {keyof Responses} A
 * @param {A} action
 * @param {Arguments} [parameters]
 * @returns {Promise<Responses[A]>}
 */
export async function call(action, parameters = {}) {
  const form = formOf({ tenant: route().parameters.tenant, ...parameters });
  if (String(form).length > REQUEST_BYTES_MAX) {
    throw new CallError("The request is too large. The console sends at most 1 MiB after encoding.");
  }
  const isChange = !QUESTION.test(action) && !parameters.dryRun && action !== "LogIn";
  const { status, reply } = await post(action, form, isChange ? CHANGE_MILLIS_MAX : QUESTION_MILLIS_MAX);
  if (status === 200) {
    return reply;
  }
  const error = new CallError(sentence(reply.detail), { ...reply, status }, isChange);
  if (status === 401 && action !== "LogIn") {
    dispatchEvent(new CustomEvent("sessionend", { detail: error.message }));
  }
  throw error;
}

/**
 * Returns a `call` that keeps the present tenant, wherever the user goes.
 * @returns {Caller}
 */
export function callerOfTenant(tenant = route().parameters.tenant) {
  return (action, parameters) => call(action, { tenant, ...parameters });
}

/**
 * Repeats a step of a long action through a leader change. The step must be safe to repeat.
 * @template T
 * @param {() => Promise<T>} step
 * @param {(text: string) => void} [tell]
 */
export async function patiently(step, tell) {
  const deadline = performance.now() + PATIENCE_MILLIS;
  for (;;) {
    try {
      return await step();
    } catch (error) {
      if (!errorOf(error).isPassing || performance.now() > deadline) {
        throw error;
      }
      tell?.(`The progress is unknown. ${errorOf(error).message} Trying again for up to a minute.`);
      await pause(1000);
    }
  }
}

/** @param {number} millis */
export function pause(millis) {
  return new Promise((resolve) => setTimeout(resolve, millis));
}

/** @param {unknown} thrown */
export function errorOf(thrown) {
  return thrown instanceof CallError ? thrown : new CallError(String(thrown));
}

/**
 * Returns whether the user has a permission on a listed object. A leader of release 0.5.0 does not tell, and rejects
 * the action instead.
 * @param {Guarded} row
 * @param {Permission} permission
 */
export function may(row, permission) {
  return row.allowed?.includes(permission) ?? true;
}

/** @param {string} text */
export function sentence(text) {
  return /[.?]$/.test(text) ? text : `${text}.`;
}

/** @param {Arguments} parameters */
function formOf(parameters) {
  const form = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (Array.isArray(value)) {
      for (const [n, item] of value.entries()) {
        form.append(`${name}.${n}`, item);
      }
    } else if (value !== undefined) {
      form.append(name, `${value}`);
    }
  }
  return form;
}

/**
 * A response that is cut off, or that a proxy has made, counts as none.
 * @param {string} action
 * @param {URLSearchParams} body
 * @param {number} millis
 */
async function post(action, body, millis) {
  try {
    const response = await fetch(`api/${action}`, { method: "POST", body, signal: AbortSignal.timeout(millis) });
    return { status: response.status, reply: await response.json() };
  } catch {
    return { status: 0, reply: { detail: "This node did not respond." } };
  }
}
