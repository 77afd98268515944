/* SPDX-License-Identifier: Apache-2.0 */
/** The command line of the test tools, which are not part of an installation. */
@NullMarked
package io.quorummq.testtools;

import org.jspecify.annotations.NullMarked;
