http:
  GET http://rates.example/today: {body: {rate: 2}}
