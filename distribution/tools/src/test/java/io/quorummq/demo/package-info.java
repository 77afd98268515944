/* SPDX-License-Identifier: Apache-2.0 */
/** Unit tests for the components of the demo. The system tests verify that the demo succeeds as a whole. */
@NullMarked
package io.quorummq.demo;

import org.jspecify.annotations.NullMarked;
