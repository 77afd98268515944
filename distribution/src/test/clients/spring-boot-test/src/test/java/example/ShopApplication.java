/* SPDX-License-Identifier: Apache-2.0 */
package example;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.messaging.handler.annotation.SendTo;

/** The application under test, which confirms each order. */
@SpringBootApplication
public class ShopApplication {
    @JmsListener(destination = "orders")
    @SendTo("confirmations")
    public String confirm(String order) {
        return "confirmed: " + order;
    }
}
