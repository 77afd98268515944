/* SPDX-License-Identifier: Apache-2.0 */

import { CallError } from "../api.js";
import { count, nameText, reasonText, time } from "../format.js";
import { html, useRef } from "../lib/preact.js";
import { answered, Facts } from "../parts/blocks.js";
import { Awaits, Field, Form } from "../parts/form.js";
import { Moment } from "../parts/quantities.js";
import { refresh, useQuery } from "../query.js";
import { refine } from "../route.js";
import { SearchProgress, useSearch } from "./search.js";

/**
 * @typedef {{ queueName: string, msgId?: string[], state?: string, text?: string, selector?: string,
 *   sourceQueue?: string, reason?: string, fromMillis?: string, untilMillis?: string, exact?: string }} Selection
 */

export const IDS_MAX = 100;
const STATES = ["all", "visible", "leased", "backing-off", "delayed"];
const LABELS = {
  text: "Text in the body",
  msgId: "IDs",
  state: "State",
  selector: "Selector",
  sourceQueue: "Source queue",
  reason: "Reason",
  fromMillis: "From",
  untilMillis: "Until",
};

/**
 * Returns the selection that a URL names.
 * @param {string} queueName
 * @param {Texts} parameters
 * @returns {Selection}
 */
export function selectionOf(queueName, parameters) {
  const given = Object.entries(parameters).filter(([name, value]) => Object.hasOwn(LABELS, name) && value);
  return { state: "all", ...Object.fromEntries(given), queueName, msgId: parameters.msgId?.match(/[^\s,]+/g) ?? [] };
}

/**
 * Says in a title how much of a queue is selected.
 * @param {Selection} selection
 */
export function scopeOf({ queueName: _, msgId = [], state, ...conditions }) {
  if (msgId.length > 0) {
    return "from";
  }
  return Object.keys(conditions).length === 0 && state === "all" ? "every message of" : "all matches in";
}

/**
 * Writes a selection to the URL.
 * @param {{ selection: Selection, problem?: CallError, onEdit: (isEdited: boolean) => void }} props
 */
export function SelectionForm({ selection, problem, onEdit }) {
  /** @param {Texts} values */
  const search = (values) => {
    refine({ ...values, cursor: "" });
    refresh();
    onEdit(false);
  };
  /** @type {(name: "text" | "selector" | "sourceQueue" | "reason", attributes?: object) => View} */
  const field = (name, attributes) =>
    html`<${Field} label=${LABELS[name]} name=${name} initial=${selection[name] ?? ""} ...${attributes} />`;
  return html`
    <${Form} look="filters" submit="Search" onSubmit=${search} problem=${problem} onInput=${() => onEdit(true)}>
      ${field("text", { type: "search" })}
      <${Field} label=${LABELS.msgId} name="msgId" initial=${selection.msgId?.join(", ")} />
      ${field("selector", { placeholder: "region = 'eu'" })}
      <${Field} label=${LABELS.state} name="state" as="select" initial=${selection.state}>
        ${[...new Set([...STATES, selection.state])].map((state) => html`<option value=${state}>${state}</option>`)}
      <//>
      ${field("sourceQueue")}
      ${field("reason")}
      <${Moment} label=${LABELS.fromMillis} name="fromMillis" millis=${selection.fromMillis} />
      <${Moment} label=${LABELS.untilMillis} name="untilMillis" millis=${selection.untilMillis} />
    <//>`;
}

/**
 * Names the queue and every condition of a selection, and counts its messages. `shownOf` reads the result from the form.
 * @param {{ selection: Selection }} props
 */
export function SelectionSummary({ selection }) {
  const query = useQuery("DescribeQueues", { queueName: selection.queueName }, { live: false });
  // A failed submission refreshes the count, but must not move this time.
  const opened = useRef(0);
  opened.current ||= query.data?.timeMillis ?? 0;
  const untilMillis = `${Math.min(opened.current + 1, Number(selection.untilMillis ?? Infinity))}`;
  const bounded = selection.msgId?.length ? selection : { ...selection, untilMillis };
  const { queueName, msgId, state, text, selector, sourceQueue, reason, fromMillis } = selection;
  const facts = {
    Queue: nameText(queueName),
    [LABELS.msgId]: msgId?.join(", ") || undefined,
    [LABELS.text]: text,
    [LABELS.selector]: selector,
    [LABELS.sourceQueue]: sourceQueue,
    [LABELS.reason]: reasonText(reason),
    [LABELS.fromMillis]: fromMillis && time(Number(fromMillis)),
    [LABELS.untilMillis]: selection.untilMillis && time(Number(selection.untilMillis)),
    [LABELS.state]: state === "all" ? "all, including leased and delayed" : state,
  };
  return html`
    <${Facts} of=${facts} />
    <${Awaits} data=${query.data} />
    ${answered(query, () => html`<${Matches} selection=${bounded} />`)}`;
}

/**
 * Selects these messages, but no copy, such as an edited one, which an ID alone would select too.
 * @param {string[]} msgId
 */
export function exactly(msgId) {
  return { msgId, exact: "1" };
}

/**
 * Narrows a selection to the IDs of its matches if they fit into a request, so that no other message can take the place
 * of one.
 * @param {{ selection: Selection }} props
 */
function Matches({ selection }) {
  // Only a search has a state. A ticked or open message does not stand for the copies of which it is the origin.
  const search = useSearch({ ...selection, exact: selection.state ? "0" : "1", limit: IDS_MAX, bodyLength: 0 });
  if (search.isComplete && search.hasMore) {
    return html`<${ManyMatches} selection=${selection} />`;
  }
  const found = search.messages.map((message) => message.msgId);
  return html`
    ${countOf({ ...search, matches: found.length })}
    <${Awaits} data=${search.isComplete} />
    ${found.length > 0 && html`<input type="hidden" name="shown" value=${JSON.stringify({ ...selection, ...exactly(found) })} />`}`;
}

/** @param {{ selection: Selection }} props */
function ManyMatches({ selection }) {
  const search = useSearch({ ...selection, limit: 0 });
  const drifts = selection.state && selection.state !== "all";
  // The user may stop a long count, and then confirms a lower bound.
  return html`
    ${countOf({ ...search, matches: search.isComplete ? search.matches : Math.max(IDS_MAX, search.matches) })}
    <${Awaits} data=${!search.isRunning && !search.error} />
    ${drifts && html`<p class="notice warn">Messages that become ${selection.state} in the meantime are taken too.</p>`}
    <input type="hidden" name="shown" value=${JSON.stringify(selection)} />`;
}

/** @param {ReturnType<typeof useSearch>} search */
function countOf(search) {
  return html`
    <p>Selected <b>${!search.isComplete && "at least "}${count(search.matches, "message")}</b></p>
    <${SearchProgress} search=${search} />
    <input type="hidden" name="counted" value=${search.matches} />`;
}

/**
 * Returns the selection of the messages that a form's summary has counted.
 * @param {Texts} values
 * @returns {Selection}
 */
export function shownOf({ shown }) {
  if (!shown) {
    throw new CallError("No message matches.");
  }
  return JSON.parse(shown);
}
