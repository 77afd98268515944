/* SPDX-License-Identifier: Apache-2.0 */
/** Tests of the clients that put a cluster under load during fault injection. */
@NullMarked
package io.quorummq.torture.load;

import org.jspecify.annotations.NullMarked;
