/* SPDX-License-Identifier: Apache-2.0 */
/** The broker's interface for the component that posts messages to HTTP endpoints. */
@NullMarked
package io.quorummq.core.push;

import org.jspecify.annotations.NullMarked;
