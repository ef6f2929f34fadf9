// One record there and back over TLS. The secret is a password, a token, or a PEM file with key and certificate.
const { readFileSync } = require('node:fs')
const { Kafka, logLevel } = require('kafkajs')

const [server, authority, mechanism, username, secret, topic] = process.argv.slice(2)
const settings = { brokers: [server], logLevel: logLevel.NOTHING, connectionTimeout: 30000, ssl: { ca: readFileSync(authority) } }
if (mechanism === 'CERTIFICATE') settings.ssl.key = settings.ssl.cert = readFileSync(secret)
else settings.sasl = { mechanism, username, password: secret, oauthBearerProvider: async () => ({ value: secret }) }

async function thereAndBack(kafka) {
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: 'there and back' }] })
  await producer.disconnect()

  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 20 })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  const { message } = await new Promise((resolve) => consumer.run({ eachMessage: async (one) => resolve(one) }))
  console.log(message.value.toString())
  await consumer.disconnect()
}

thereAndBack(new Kafka(settings))
