/* SPDX-License-Identifier: Apache-2.0 */
/** Support for the commands that call the HTTP API of a running node. */
@NullMarked
package io.quorummq.cli.client;

import org.jspecify.annotations.NullMarked;
