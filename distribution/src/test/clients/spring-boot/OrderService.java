/* SPDX-License-Identifier: Apache-2.0 */
package com.acme;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.support.MessageBuilder;

/**
 * A request-reply service that knows nothing of QuorumMQ. Spring sends the result of the listener to the request's
 * reply-to, with the request's correlation id or else its message id.
 */
@SpringBootApplication
public class OrderService {
    private static final int SECONDS_MAX = 40;

    private final CountDownLatch open;

    public OrderService(@Value("${messages}") int messages) {
        this.open = new CountDownLatch(messages);
    }

    public static void main(String[] arguments) throws Exception {
        try (var application = SpringApplication.run(OrderService.class, arguments)) {
            var isDone = application.getBean(OrderService.class).open.await(SECONDS_MAX, TimeUnit.SECONDS);
            System.out.println(isDone ? "all answered" : "requests are missing");
        }
    }

    @JmsListener(destination = "com.acme.orders")
    public Message<String> order(String article, @Header("quantity") int quantity) {
        open.countDown();
        return MessageBuilder.withPayload("ordered " + article)
                .setHeader("cents", 250L * quantity)
                .build();
    }
}
