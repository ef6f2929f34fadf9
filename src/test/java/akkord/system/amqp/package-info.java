/** AMQP 0-9-1 at real nodes, with RabbitMQ's Java client and with frames that are written by hand. */
package akkord.system.amqp;
