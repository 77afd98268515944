/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

/** The ways in which a scenario sends and receives. */
enum Protocol {
    CORE,
    AMQP,

    /** AMQP 1.0 messages that have only a body and the fields that the scenario needs. */
    BARE_AMQP,
    OPENWIRE,
    STOMP,
    MQTT,
    REST,
    CMQ;

    boolean isHttp() {
        return this == REST || this == CMQ;
    }

    boolean isJms() {
        return this == CORE || this == AMQP || this == OPENWIRE;
    }

    /** Returns whether the messages that it sends have properties which every consumer sees. */
    boolean sendsProperties() {
        return this != BARE_AMQP && this != MQTT;
    }
}
