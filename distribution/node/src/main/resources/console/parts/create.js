/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { html } from "../lib/preact.js";
import { link } from "../route.js";
import { openDialog } from "./dialog.js";
import { Field } from "./form.js";

/** Opens the dialog that creates a queue or topic. `what` is "Queue" or "Topic", as in the action names. */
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
      <${Field} label="Name" name="name" hint="You can set limits later in the Attributes tab." required />
      ${what === "Topic" && filter}`,
    perform: async ({ name, filterType }) => {
      const action = filterType === "2" ? "CreateTopic" : `Declare${what}`;
      const { created } = await call(action, { [`${noun}Name`]: name, filterType });
      location.assign(link(noun, { name }));
      return created === 0 ? `${name} already exists.` : `Created ${name}.`;
    },
  });
}
