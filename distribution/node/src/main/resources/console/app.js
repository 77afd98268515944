/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "./api.js";
import { html, render, useEffect, useState } from "./lib/preact.js";
import { forgetOutcomes } from "./parts/outcomes.js";
import { useWindowEvent } from "./route.js";
import { Login } from "./screens/login.js";
import { Shell } from "./shell.js";

function App() {
  const [state, setState] = useState(/** @type {{ session?: Session, notice?: string } | null} */ (null));
  const enter = async () => setState({ session: await call("DescribeSession") });
  const leave = () => {
    forgetOutcomes();
    call("LogOut").then(
      () => {
        // The next user may belong to another tenant.
        history.replaceState(null, "", location.pathname);
        setState({});
      },
      (error) => setState({ notice: `The cluster could not end your session: ${error.message}` }),
    );
  };
  useEffect(() => enter().catch(() => setState({})), []);
  useWindowEvent(
    "sessionend",
    (/** @type {CustomEvent} */ { detail }) => state?.session && setState({ notice: detail }),
  );
  if (state?.session) {
    return html`<${Shell} firstSession=${state.session} onLogOut=${leave} />`;
  }
  return state && html`<${Login} notice=${state.notice} onLogIn=${enter} />`;
}

render(html`<${App} />`, /** @type {Element} */ (document.getElementById("app")));
