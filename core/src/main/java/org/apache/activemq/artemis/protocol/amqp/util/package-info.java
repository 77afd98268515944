/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Contains a class that shadows the Artemis class of the same name. The package is not null-marked, because that would
 * also apply to Artemis' classes in it.
 */
package org.apache.activemq.artemis.protocol.amqp.util;
