/* SPDX-License-Identifier: Apache-2.0 */
/** Message trace events, their storage format and trace queries. */
@NullMarked
package io.quorummq.core.trace;

import org.jspecify.annotations.NullMarked;
