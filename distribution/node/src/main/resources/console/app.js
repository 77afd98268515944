/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "./api.js";
import { html, render, useEffect, useState } from "./lib/preact.js";
import { useWindowEvent } from "./route.js";
import { Login } from "./screens/login.js";
import { Shell } from "./shell.js";

function App() {
  const [state, setState] = useState(null);
  const enter = async () => setState({ session: await call("DescribeSession") });
  const leave = () =>
    call("LogOut").then(
      () => setState({}),
      (error) => setState({ notice: `The cluster could not end your session: ${error.message}` }),
    );
  useEffect(() => {
    enter().catch(() => setState({}));
  }, []);
  useWindowEvent("sessionend", (event) => state?.session && setState({ notice: event.detail }));
  if (state?.session) {
    return html`<${Shell} session=${state.session} onLogOut=${leave} />`;
  }
  return state && html`<${Login} notice=${state.notice} onLogIn=${enter} />`;
}

render(html`<${App} />`, document.getElementById("app"));
