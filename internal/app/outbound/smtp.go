package outbound

import (
	"bufio"
	"bytes"
	"io"
	"mime"
	"net/mail"
	"net/textproto"
	"strings"
)

// mailSession is the state of an SMTP connection; see RFC 5321. The server accepts every login and every mail.
type mailSession struct {
	hasGreeted bool
	recipients []string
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
	isHello := verb == "EHLO" || verb == "HELO"
	if !isHello && !c.mail.hasGreeted && verb != "NOOP" && verb != "QUIT" {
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
	m, err := mail.ReadMessage(bytes.NewReader(data))
	if err != nil {
		return ""
	}
	subject := m.Header.Get("Subject")
	if decoded, err := new(mime.WordDecoder).DecodeHeader(subject); err == nil {
		return decoded
	}
	return subject
}
