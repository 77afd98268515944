/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { html, useLayoutEffect } from "../lib/preact.js";
import { Card } from "../parts/blocks.js";
import { Field, Form } from "../parts/form.js";

/** @param {{ notice?: string, onLogIn: () => unknown }} props */
export function Login({ notice, onLogIn }) {
  useLayoutEffect(() => {
    document.title = "QuorumMQ";
    document.querySelector("input")?.focus();
  }, []);
  return html`
    <main class="login">
      <h1 class="brand"><img src="icon.svg" alt="" />QuorumMQ</h1>
      ${notice && html`<p class="notice" role="status">${notice}</p>`}
      <${Card}>
        <${Form} submit="Log in" onSubmit=${(/** @type {Texts} */ values) => call("LogIn", values).then(onLogIn)}>
          <${Field} label="User" name="user" autocomplete="username" />
          <${Field} label="Key" name="key" type="password" autocomplete="current-password" />
        <//>
      <//>
      <p class="muted">The initial credential is in <code>etc/credential</code> in the node's instance directory.</p>
      <p class="muted">
        If external logins are enabled, your company user name and password work too. For an access token, leave the
        user empty. For a client certificate, leave both fields empty.
      </p>
    </main>`;
}
