apiVersion: v2
name: akkord
description: A distributed, partitioned, replicated commit log
version: 0.5.0
appVersion: "0.5.0"
