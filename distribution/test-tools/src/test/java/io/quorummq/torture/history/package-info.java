/* SPDX-License-Identifier: Apache-2.0 */
/** Tests that the history checker reports every violation, and nothing else. */
@NullMarked
package io.quorummq.torture.history;

import org.jspecify.annotations.NullMarked;
