package wiremock

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

type responseDefinition struct {
	Status integer `json:"status"`
	// Headers has a value, or a list of values, for each name.
	Headers      map[string]value `json:"headers"`
	Body         string           `json:"body"`
	JSONBody     value            `json:"jsonBody"`
	Base64Body   string           `json:"base64Body"`
	BodyFile     string           `json:"bodyFileName"`
	Transformers []string         `json:"transformers"`
	ProxyBaseURL string           `json:"proxyBaseUrl"`
	Delay        integer          `json:"fixedDelayMilliseconds"`
	Distribution map[string]value `json:"delayDistribution"`
	Dribble      map[string]value `json:"chunkedDribbleDelay"`

	// These fields are not supported.

	Fault          any `json:"fault"`
	AddedHeaders   any `json:"additionalProxyRequestHeaders"`
	RemovedHeaders any `json:"removeProxyRequestHeaders"`
	RemovedPrefix  any `json:"proxyUrlPrefixToRemove"`

	// These fields are ignored. Only an unsupported template or transformer could read the parameters.

	StatusMessage string `json:"statusMessage"`
	Parameters    any    `json:"transformerParameters"`
	IsConfigured  bool   `json:"fromConfiguredStub"`
}

func (d *responseDefinition) compile(s *Stub, bodies string) error {
	s.Response = Response{Status: cmp.Or(int(d.Status), http.StatusOK), Header: http.Header{}}
	if s.Status < 200 || s.Status > 599 {
		return errors.New("the status must be from 200 to 599")
	}
	if err := cmp.Or(d.compileDelay(s), d.compileBody(s, bodies), d.compileProxy(s)); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(d.Headers)) {
		s.Header[http.CanonicalHeaderKey(name)] = textsOf(elementsOf(d.Headers[name].content))
	}
	s.noteUnsupported(map[string]any{
		"fault": d.Fault, "additionalProxyRequestHeaders": d.AddedHeaders,
		"removeProxyRequestHeaders": d.RemovedHeaders, "proxyUrlPrefixToRemove": d.RemovedPrefix,
	})
	for _, name := range d.Transformers {
		if name != "response-template" {
			return s.tolerate(unsupported("the transformer " + name))
		}
	}
	if len(d.Transformers) > 0 {
		return s.tolerate(s.compileTemplate())
	}
	s.replaceTags(func(tag string) string {
		s.KeepsTags = s.KeepsTags || tag != callNumber
		return tag
	})
	return nil
}

// compileDelay takes the median of a random delay, because the search varies the timing itself.
func (d *responseDefinition) compileDelay(s *Stub) error {
	const maxDelay = time.Hour
	number := func(v value) float64 {
		n, _ := json.Number(textOf(v.content)).Float64() // a missing field adds nothing
		return n
	}
	random := d.Distribution
	total := float64(d.Delay) + number(d.Dribble["totalDuration"])
	total += number(random["median"]) + number(random["milliseconds"])
	total += (number(random["lower"]) + number(random["upper"])) / 2
	if isValid := total >= 0 && total <= float64(maxDelay.Milliseconds()); !isValid {
		return fmt.Errorf("fixedDelayMilliseconds must be from 0 to %d, with any other delay", maxDelay.Milliseconds())
	}
	s.Delay = time.Duration(total) * time.Millisecond
	return nil
}

func (d *responseDefinition) compileBody(s *Stub, bodies string) error {
	switch hasJSON := d.JSONBody.content != nil; {
	case hasJSON && d.Body != "":
		return errors.New("the response has both body and jsonBody: remove one")
	case d.BodyFile != "":
		data, err := readBody(bodies, d.BodyFile)
		if err != nil { // WireMock, too, fails only when the stub is used
			s.Unsupported = fmt.Errorf("bodyFileName: %w", err)
		}
		s.Body = string(data)
	case hasJSON:
		text := encodeJSON(d.JSONBody.content)
		if text == "" {
			return errors.New("jsonBody has a value that JSON lacks, such as infinity")
		}
		s.Response = JSONResponse(s.Status, text)
	default:
		data, err := base64.StdEncoding.DecodeString(d.Base64Body)
		if err != nil {
			return fmt.Errorf("base64Body: %w", err)
		}
		s.Body = cmp.Or(d.Body, string(data))
	}
	return nil
}

func (d *responseDefinition) compileProxy(s *Stub) error {
	if d.ProxyBaseURL == "" {
		return nil
	}
	u, err := url.Parse(d.ProxyBaseURL)
	if err != nil || defaultPorts[u.Scheme] == "" || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" {
		return errors.New("proxyBaseUrl must be like http://127.0.0.1:8089, without a path")
	}
	s.Mock = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), defaultPorts[u.Scheme]))
	return nil
}
