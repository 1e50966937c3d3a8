package outbound

import (
	"bufio"
	"bytes"
	"io"
	"mime"
	"net/textproto"
	"slices"
	"strings"

	"golang.org/x/text/encoding/htmlindex"
)

// mailSession is the state of an SMTP connection; see RFC 5321. The server accepts every login and every mail.
type mailSession struct {
	hasGreeted bool
	recipients []string
}

// isFirstCommand reports whether a session may begin with a verb.
func isFirstCommand(verb string) bool {
	return slices.Contains([]string{"EHLO", "HELO", "NOOP", "QUIT"}, strings.ToUpper(verb))
}

// readCommand reads the next SMTP command, with the lines that belong to it.
func (c *Conn) readCommand(r *bufio.Reader) error {
	text := textproto.NewReader(r)
	line, err := text.ReadLine()
	if err != nil {
		return err
	}
	verb, argument, _ := strings.Cut(line, " ")
	verb = strings.ToUpper(verb)
	if !c.mail.hasGreeted && !isFirstCommand(verb) {
		return ErrOtherProtocol
	}
	c.mayStartTLS = verb == "STARTTLS"
	switch verb {
	case "EHLO", "HELO":
		c.provider.protocols[c.address], c.mail = smtpProtocol, mailSession{hasGreeted: true}
		c.reply(c.capabilities(verb))
	case "STARTTLS":
		c.reply("220 Ready to start TLS")
	case "AUTH":
		return c.readLogin(text, strings.Fields(argument))
	case "MAIL", "RSET":
		c.mail.recipients = nil
		c.reply("250 OK")
	case "RCPT":
		_, address, _ := strings.Cut(argument, ":")
		address, _, _ = strings.Cut(strings.TrimLeft(address, " <"), ">")
		c.mail.recipients = append(c.mail.recipients, address)
		c.reply("250 OK")
	case "DATA":
		return c.readMail(text)
	case "NOOP":
		c.reply("250 OK")
	case "QUIT":
		c.parsed = append(c.parsed, message{reply: reply{bytes: []byte("221 Bye\r\n"), closes: true}})
	default:
		c.reply("502 Command not implemented")
	}
	return nil
}

func (c *Conn) capabilities(verb string) string {
	if verb == "HELO" {
		return "250 holdfast"
	}
	startTLS := "250-STARTTLS\r\n"
	if c.usesTLS {
		startTLS = ""
	}
	return "250-holdfast\r\n" + startTLS + "250-AUTH PLAIN LOGIN\r\n250-SMTPUTF8\r\n250 8BITMIME"
}

// readLogin asks for the parts of the credentials that the command lacks, and discards them; see RFC 4954.
func (c *Conn) readLogin(text *textproto.Reader, arguments []string) error {
	const askForUser, askForPassword = "334 VXNlcm5hbWU6", "334 UGFzc3dvcmQ6"
	challenges := []string{"334 "}
	if len(arguments) > 0 && strings.EqualFold(arguments[0], "LOGIN") {
		challenges = []string{askForUser, askForPassword}
	}
	if hasFirstPart := len(arguments) > 1; hasFirstPart {
		challenges = challenges[1:]
	}
	for _, challenge := range challenges {
		c.reply(challenge)
		if _, err := text.ReadLine(); err != nil {
			return err
		}
	}
	c.reply("235 Authentication succeeded")
	return nil
}

func (c *Conn) readMail(text *textproto.Reader) error {
	if len(c.mail.recipients) == 0 {
		c.reply("554 No valid recipients")
		return nil
	}
	c.reply("354 End data with <CR><LF>.<CR><LF>")
	data, err := io.ReadAll(text.DotReader())
	if err != nil {
		return err
	}
	call := &Call{Method: mailMethod, Target: strings.Join(c.mail.recipients, ","), subject: subjectOf(data)}
	c.parsed, c.mail.recipients = append(c.parsed, message{call: call}), nil
	return nil
}

// subjectOf returns the decoded subject of a mail, or "".
func subjectOf(data []byte) string {
	// Servers take the first line that is no header for the start of the body, so the headers before an error count.
	header, _ := textproto.NewReader(bufio.NewReader(bytes.NewReader(data))).ReadMIMEHeader()
	subject, decoder := header.Get("Subject"), mime.WordDecoder{CharsetReader: decodeCharset}
	if decoded, err := decoder.DecodeHeader(subject); err == nil {
		return decoded
	}
	return subject
}

func decodeCharset(name string, text io.Reader) (io.Reader, error) {
	encoding, err := htmlindex.Get(name)
	if err != nil {
		return nil, err
	}
	return encoding.NewDecoder().Reader(text), nil
}
