/* SPDX-License-Identifier: Apache-2.0 */

import { CallError } from "../api.js";
import { nameText } from "../format.js";
import { html } from "../lib/preact.js";
import { link } from "../route.js";
import { openDialog } from "./dialog.js";
import { Field } from "./form.js";

/** @param {"Queue" | "Topic"} what */
export function askToCreate(what) {
  const noun = what.toLowerCase();
  const filter = html`
    <${Field} label="Subscriptions" name="filterType" as="select">
      <option value="1">Filter by tags</option>
      <option value="2">Filter by routing keys</option>
    <//>`;
  openDialog({
    title: `New ${noun}`,
    submit: "Create",
    body: html`
      <${Field} label="Name" name="name" parameter="${noun}Name" required
        hint="You can set limits later in the Attributes tab." />
      ${what === "Topic" && filter}`,
    perform: async ({ values: { name, filterType }, call, go }) => {
      const action = filterType === "2" ? "CreateTopic" : /** @type {const} */ (`Declare${what}`);
      const { created } = await call(action, { [`${noun}Name`]: name, filterType });
      if (created === 0) {
        throw new CallError(`A ${noun} with this name already exists.`, { parameter: "name" });
      }
      go(link(noun, { name }));
      return `Created ${nameText(name)}.`;
    },
  });
}
