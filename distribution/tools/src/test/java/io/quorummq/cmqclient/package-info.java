/* SPDX-License-Identifier: Apache-2.0 */
/** Tests for the CMQ client, run against a fake server that verifies every signature. */
@NullMarked
package io.quorummq.cmqclient;

import org.jspecify.annotations.NullMarked;
