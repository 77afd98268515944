/* SPDX-License-Identifier: Apache-2.0 */
/** Tests of the options of the torture command. */
@NullMarked
package io.quorummq.torture;

import org.jspecify.annotations.NullMarked;
