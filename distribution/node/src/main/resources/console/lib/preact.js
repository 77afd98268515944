/* SPDX-License-Identifier: Apache-2.0 */

import htm from "./htm.js";

// Preact's modules import each other by package name, which would need an inline import map. Its scripts set globals.
export const { render, createContext } = window.preact;
export const { useContext, useEffect, useLayoutEffect, useRef, useState } = window.preactHooks;
export const html = htm.bind(window.preact.h);
