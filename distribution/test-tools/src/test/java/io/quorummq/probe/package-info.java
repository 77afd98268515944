/* SPDX-License-Identifier: Apache-2.0 */
/** Tests of the probes. */
@NullMarked
package io.quorummq.probe;

import org.jspecify.annotations.NullMarked;
