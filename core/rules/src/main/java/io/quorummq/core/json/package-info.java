/* SPDX-License-Identifier: Apache-2.0 */
/** Reads JSON into plain Java collections, for all modules. */
@NullMarked
package io.quorummq.core.json;

import org.jspecify.annotations.NullMarked;
