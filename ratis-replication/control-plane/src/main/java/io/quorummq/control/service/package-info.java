/* SPDX-License-Identifier: Apache-2.0 */
/** The lifecycle that all services of a node share, and the runner of their periodic tasks. */
@NullMarked
package io.quorummq.control.service;

import org.jspecify.annotations.NullMarked;
