/* SPDX-License-Identifier: Apache-2.0 */
/** Tests of the faults, including their effects on files. */
@NullMarked
package io.quorummq.torture.fault;

import org.jspecify.annotations.NullMarked;
