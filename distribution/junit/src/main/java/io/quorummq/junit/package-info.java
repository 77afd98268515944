/* SPDX-License-Identifier: Apache-2.0 */
/** JUnit extensions that give the tests of an application a real broker, or a cluster of three. */
@NullMarked
package io.quorummq.junit;

import org.jspecify.annotations.NullMarked;
