mappings:
  - request: {method: POST, host: api.pay.test, urlPath: /v1/charges}
    response:
      jsonBody: {id: "ch_{{call}}", paid: true}
      fixedDelayMilliseconds: 300
