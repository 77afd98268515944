/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The types that all CMQ actions share: parameters, caller, response and the registry of actions.
 *
 * <p>To add an action:
 *
 * <ol>
 *   <li>Write one class for it in a subpackage. {@code RequestParams} validates its parameters, and it returns a
 *       {@code Reply}.
 *   <li>Put the rules into {@code CmqQueue} or {@code CmqQueueService}, and check them before changing anything.
 *       Declare what they need from the engine in {@code Broker}, and implement that in {@code ArtemisBroker}.
 *   <li>Register it in {@code ActionRegistry}. {@code Action.route} says which shard of a spread tenant executes it.
 *   <li>Test it over HTTP, and list it in {@code ActionRoutesTest}, {@code ActionMatrix} and {@code access.txt}. A new
 *       attribute also gets a row in the matrix.
 *   <li>Document it, with any difference from CMQ, in {@code docs/reference/cmq-api.md}.
 * </ol>
 */
@NullMarked
package io.quorummq.rest.action;

import org.jspecify.annotations.NullMarked;
