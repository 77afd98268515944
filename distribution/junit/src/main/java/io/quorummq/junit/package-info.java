/* SPDX-License-Identifier: Apache-2.0 */
/** JUnit extensions that provide an application's tests with a real broker or a three-node cluster. */
@NullMarked
package io.quorummq.junit;

import org.jspecify.annotations.NullMarked;
