"""mail.py starttls|ssl: sends a receipt, without any lock."""

import smtplib
import ssl
import sys

context = ssl.create_default_context()
if sys.argv[1] == "ssl":
    server = smtplib.SMTP_SSL("smtp.test", context=context)
else:
    server = smtplib.SMTP("smtp.test", 587)
    server.starttls(context=context)
server.login("shop", "hunter2")
server.sendmail("shop@shop.test", "ann@mail.test", "Subject: Receipt 7\r\n\r\nThank you.")
