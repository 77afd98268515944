/* SPDX-License-Identifier: Apache-2.0 */

import { createContext, useContext } from "./lib/preact.js";

export const SessionContext = createContext(/** @type {Session} */ ({}));

export function useSession() {
  return useContext(SessionContext);
}
