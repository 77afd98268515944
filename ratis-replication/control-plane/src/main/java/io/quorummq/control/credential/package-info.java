/* SPDX-License-Identifier: Apache-2.0 */
/** Executes the commands that change the cluster's credentials. */
@NullMarked
package io.quorummq.control.credential;

import org.jspecify.annotations.NullMarked;
