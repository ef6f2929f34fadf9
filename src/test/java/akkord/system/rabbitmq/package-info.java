/** Runs the same random operations against a real RabbitMQ and against Akkord, and compares what the clients see. */
package akkord.system.rabbitmq;
