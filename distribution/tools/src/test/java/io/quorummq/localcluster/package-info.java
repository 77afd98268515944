/* SPDX-License-Identifier: Apache-2.0 */
/** Tests of the fault injection into local nodes and their disks. */
@NullMarked
package io.quorummq.localcluster;

import org.jspecify.annotations.NullMarked;
