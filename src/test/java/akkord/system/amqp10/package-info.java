/** AMQP 1.0 on a real node, with Qpid JMS, rhea and hand-made frames. */
package akkord.system.amqp10;
